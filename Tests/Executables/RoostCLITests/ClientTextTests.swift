import RoostNode
import Testing

@testable import RoostCLI

@Suite struct ClientTextTests {
    @Test func serverURLsGetTheirDefaults() {
        #expect(ServerURL("chat.test")?.description == "http://chat.test:80")
        #expect(ServerURL("https://chat.test/")?.description == "https://chat.test:443")
        #expect(ServerURL("[::1]:8080")?.host == "::1")
        #expect(ServerURL("[::1]:8080")?.authority == "[::1]:8080")
    }

    @Test(arguments: ["", "ftp://chat.test", "chat.test/v1", "chat.test?a=b", "ann@chat.test", "chat.test:65536"])
    func aServerURLIsOnlyAnAddress(text: String) {
        #expect(ServerURL(text) == nil)
    }

    @Test func fileSizesHaveAtMostThreeDigits() {
        let sizes: [UInt64] = [999, 1_000, 9_960, 999_499, 999_500]
        #expect(sizes.map { FileSize($0).description } == ["999 bytes", "1.0 kB", "10 kB", "999 kB", "1.0 MB"])
    }

    @Test(arguments: ["/etc/hosts", "// a comment", " /quit", "/quit\nnow"])
    func textThatResemblesACommandIsAMessage(text: String) {
        #expect(TypedLine(text) == .message(text))
    }
}
