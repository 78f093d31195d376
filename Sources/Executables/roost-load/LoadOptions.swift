import ArgumentParser
import Foundation

/// What both ways of measuring are told, and how both measure: so that their figures mean the same.
struct LoadOptions: ParsableArguments {
    @Option(help: "Comma-separated client addresses of the nodes, as host:port. Loopback only.")
    var servers = "127.0.0.1:8080,127.0.0.1:8081,127.0.0.1:8082"
    @Option(
        help:
            "The number of sockets, spread over the nodes. For 'log': the number of authors, each with its own channels."
    )
    var sockets = 16
    @Option(help: "The maximum number of messages in flight per socket.")
    var window = 64
    @Option(help: "The total number of channels. Sockets share channels if there are fewer channels than sockets.")
    var channels = 1_000
    @Option(help: "The message size in bytes.")
    var size = 256
    @Option(
        help: """
            The total number of messages per second, evenly spaced. 0 sends the next message as soon as a response \
            arrives.
            """)
    var rate = 0.0
    @Option(help: "The warm-up time in seconds.")
    var warmup = 2.0
    @Option(help: "The measurement time in seconds.")
    var duration = 8.0
    @Option(help: "Comma-separated process ids of the servers, for reading their CPU time and memory from /proc.")
    var pids = ""

    func validate() throws {
        guard (1...10_000).contains(self.sockets), (1...4_096).contains(self.window),
            (1...100_000).contains(self.channels), (32...16_384).contains(self.size), self.rate >= 0,
            self.duration > 0, self.warmup >= 0
        else { throw ValidationError("an option is out of range") }
    }

    static func endpoints(_ text: String) throws -> [Endpoint] {
        try text.split(separator: ",").map { item in
            guard let endpoint = Endpoint(String(item)) else {
                throw ValidationError("'\(item)' is not a loopback address of the form host:port")
            }
            return endpoint
        }
    }

    /// Lets the load that runs warm up, measures it, and prints the figures.
    /// - Throws: `ExitCode(1)` when nothing was acknowledged.
    func measure(
        begin: () async throws -> Void, finish: () async throws -> LoadState.Result, drain: () async throws -> Int
    ) async throws {
        let processes = self.pids.split(separator: ",").compactMap { Int32($0) }
        try await Task.sleep(for: .seconds(self.warmup))
        let before = ProcessSample.take(processes)
        let ownBefore = ProcessSample.ownCPU()
        let began = ContinuousClock.now
        try await begin()
        try await Task.sleep(for: .seconds(self.duration))
        let result = try await finish()
        let took = (ContinuousClock.now - began) / .seconds(1)
        let after = ProcessSample.take(processes)
        let ownAfter = ProcessSample.ownCPU()
        let report = LoadReport(
            sockets: self.sockets, window: self.window, channels: self.channels, size: self.size, rate: self.rate,
            wallSeconds: took, result: result, unansweredAtTheEnd: try await drain(),
            serverCPUSeconds: after.cpu - before.cpu, serverRSSMegabytes: after.rssMegabytes,
            clientCPUSeconds: ownAfter - ownBefore)
        print(try report.json())
        if result.acked == 0 { throw ExitCode(1) }
    }
}
