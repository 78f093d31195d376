import AsyncHTTPClient
import NIOSSL
import ProviderHTTP
import Testing

@Suite(.timeLimit(.minutes(1))) struct BoundedHTTPClientTests {
    @Test(arguments: [
        ("/status/503", 30, "503"), ("/moved", 30, "302"), ("/long/2000", 30, "its response is too large"),
        ("/silent", 1, "timed out"), ("/half", 1, "timed out"),
    ])
    func `an exchange is bounded up to the end of the body`(path: String, seconds: Int, expected: String) async throws {
        let receiver = try await Receiver.start()
        let client = BoundedHTTPClient(tls: .makeClientConfiguration(), timeout: .seconds(seconds), bodyBytesMax: 1_000)
        let outcome: String
        do {
            outcome =
                "\(try await client.send(HTTPClientRequest(url: "http://127.0.0.1:\(receiver.port)\(path)")).status)"
        } catch {
            outcome = BoundedHTTPClient.explain(error)
        }
        #expect(outcome == expected)
        try await receiver.stop()
    }
}
