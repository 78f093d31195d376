import ChatService
import Logging
import NIOCore
import NIOHTTP1
import NIOPosix
import Testing

@testable import OutboundHTTP

@Suite(.timeLimit(.minutes(1))) struct HookSenderTests {
    private static let secret = "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYX"

    /// A sender that may reach one receiver on loopback. No name is looked up outside of the test.
    private func withSender(
        _ change: (inout HookSenderSettings) -> Void = { _ in },
        _ body: (Receiver, @escaping @Sendable (String) async -> PostOutcome) async throws -> Void
    ) async throws {
        let receiver = try await Receiver.start()
        var settings = HookSenderSettings(allowed: [receiver.allowed])
        settings.lookup = { _ in [.v4(0x7F00_0001)] }
        change(&settings)
        let sender = HookSender(
            settings: settings, eventLoopGroup: MultiThreadedEventLoopGroup.singleton, logger: Logger(label: "test"))
        try await body(receiver) { path in
            let url = path.hasPrefix("/") ? "http://127.0.0.1:\(receiver.port)\(path)" : path
            return await sender.send(
                OutgoingPost(id: "evt_1", url: url, secrets: [Self.secret], body: Array("{}".utf8)))
        }
        await sender.shutdown()
        try await receiver.stop()
    }

    @Test func `a post arrives with its headers, and the answer comes back`() async throws {
        try await self.withSender { receiver, post in
            let outcome = await post("/status/200")
            #expect(outcome.isSuccess && outcome.failure == nil && outcome.answer == Array("aa".utf8))
            let request = try #require(receiver.requests.first)
            #expect(request.body == Array("{}".utf8))
            let headers = request.head.headers
            #expect(request.head.method == .POST && headers["host"] == ["127.0.0.1:\(receiver.port)"])
            #expect(headers["content-type"] == ["application/json"] && headers["user-agent"] == ["Roost/1"])
            #expect(headers["webhook-id"] == ["evt_1"] && headers["webhook-signature"].count == 1)
        }
    }

    @Test func `other answers are what they are, and redirects are not followed`() async throws {
        try await self.withSender { receiver, post in
            #expect(await post("/status/410").status == 410)
            let moved = await post("/moved")
            #expect(moved.status == 302 && !moved.isSuccess && moved.failure == nil)
            let later = await post("/later")
            #expect(later.status == 503 && later.retryAfterSeconds == 120)
            #expect(receiver.requests.count == 3 && receiver.connections == 1)
        }
    }

    @Test func `a connection is kept, and replaced when it is old or idle`() async throws {
        try await self.withSender { receiver, post in
            for _ in 0..<20 { #expect(await post("/status/200").isSuccess) }
            #expect(receiver.connections == 1)
        }
        try await self.withSender({ $0.connectionAge = .zero }) { receiver, post in
            for _ in 0..<3 { #expect(await post("/status/200").isSuccess) }
            #expect(receiver.connections == 3)
        }
        try await self.withSender({ $0.idleTime = .zero }) { receiver, post in
            #expect(await post("/status/200").isSuccess)
            try await Task.sleep(for: .milliseconds(50))
            #expect(await post("/status/200").isSuccess)
            #expect(receiver.connections == 2)
        }
    }

    @Test func `a receiver that closes after each answer costs no post`() async throws {
        try await self.withSender { receiver, post in
            for _ in 0..<50 { #expect(await post("/last").isSuccess) }
            #expect(receiver.connections <= 50)
        }
    }

    @Test func `a connection that the receiver closed is an outcome, new or kept`() async throws {
        try await self.withSender { _, post in
            let sentence = "127.0.0.1 closed the connection without a response."
            #expect(await post("/close").failure == sentence)
            #expect(await post("/status/200").isSuccess)
            #expect(await post("/close").failure == sentence)
        }
    }

    @Test func `a silent receiver costs the time that is set`() async throws {
        try await self.withSender({ $0.timeout = .milliseconds(1_500) }) { _, post in
            // On a kept connection, too.
            #expect(await post("/status/200").isSuccess)
            for _ in 0..<2 {
                let outcome = await post("/silent")
                #expect(outcome.failure == "No response within 1.5 seconds." && outcome.status == nil)
                #expect(outcome.milliseconds >= 1_499)
            }
        }
    }

    @Test func `a kept connection outlives the time-outs of its posts`() async throws {
        try await self.withSender({ $0.timeout = .milliseconds(500) }) { receiver, post in
            #expect(await post("/status/200").isSuccess)
            try await Task.sleep(for: .milliseconds(600))
            #expect(await post("/status/200").isSuccess)
            #expect(receiver.connections == 1)
        }
    }

    @Test func `of a long answer the first bytes are kept`() async throws {
        try await self.withSender({ $0.timeout = .seconds(20) }) { receiver, post in
            #expect(await post("/long/1025").answer.count == 1_024)
            #expect(await post("/long/60000").answer.count == 1_024)
            #expect(receiver.connections == 1)
            let endless = await post("/endless")
            #expect(endless.isSuccess && endless.answer.count == 1_024 && endless.milliseconds < 20_000)
            for path in ["/headers", "/many-headers"] {
                #expect(await post(path).failure == "The response headers from 127.0.0.1 are too large.")
            }
        }
        try await self.withSender({ $0.timeout = .milliseconds(500) }) { _, post in
            // The status is known, so the post has arrived.
            let half = await post("/half")
            #expect(half.isSuccess && half.answer.count == 5)
        }
    }

    @Test func `posts to one address wait for each other`() async throws {
        try await self.withSender({ $0.postsPerURL = 2 }) { receiver, post in
            let outcomes = await withTaskGroup(of: PostOutcome.self) { group in
                for _ in 0..<100 { group.addTask { await post("/status/200") } }
                return await group.reduce(into: []) { $0.append($1) }
            }
            #expect(outcomes.count == 100 && outcomes.allSatisfy(\.isSuccess))
            #expect(receiver.connections <= 2)
        }
    }

    @Test func `a name leads only where the rule lets it`() async throws {
        try await self.withSender { allowed, _ in
            // The same port on another address of loopback, which the list does not name.
            let other = try await Receiver.start(host: "127.0.0.2", port: Int(allowed.port))
            let (here, there) = (IPAddress.v4(0x7F00_0001), IPAddress.v4(0x7F00_0002))
            let answers = ["good.example": [here], "both.example": [there, here], "bad.example": [there]]
            try await self.withSender({
                $0.allowed = [allowed.allowed]
                $0.lookup = { answers[$0] ?? [] }
            }) { _, post in
                #expect(await post("http://good.example:\(allowed.port)/status/200").isSuccess)
                #expect(await post("http://both.example:\(allowed.port)/status/200").isSuccess)
                #expect(allowed.requests.map { $0.head.headers["host"] }.last == ["both.example:\(allowed.port)"])
                let advice = "An operator can allow it with --webhook-allow"
                #expect(
                    await post("http://bad.example:\(allowed.port)/status/200").failure
                        == "bad.example resolves to a loopback address. \(advice) IP:\(allowed.port).")
                #expect(
                    await post("http://127.0.0.2:\(allowed.port)/status/200").failure
                        == "127.0.0.2 is a loopback address. \(advice) 127.0.0.2:\(allowed.port).")
                #expect(await post("https://none.example/").failure == "Host none.example not found.")
            }
            #expect(allowed.requests.count == 2 && other.connections == 0)
            try await other.stop()
        }
    }

    @Test func `a name that nobody answers for costs the time that is set`() async throws {
        try await self.withSender({
            $0.timeout = .milliseconds(100)
            $0.lookup = { _ in
                try await Task.sleep(for: .seconds(30))
                return []
            }
        }) { _, post in
            #expect(await post("https://slow.example/").failure == "No response within 0.1 seconds.")
        }
    }

    @Test func `nobody listens`() async throws {
        let port = try BoundPort()
        try await self.withSender({ $0.allowed = [AllowedAddress(address: .v4(0x7F00_0001), port: port.number)] }) {
            _, post in
            #expect(await post("http://127.0.0.1:\(port.number)/").failure == "127.0.0.1 refused the connection.")
        }
        port.close()
    }

    @Test func `stopping ends what is under way and what waits`() async throws {
        let receiver = try await Receiver.start()
        var settings = HookSenderSettings(allowed: [receiver.allowed])
        settings.postsPerURL = 1
        let sender = HookSender(
            settings: settings, eventLoopGroup: MultiThreadedEventLoopGroup.singleton, logger: Logger(label: "test"))
        let url = "http://127.0.0.1:\(receiver.port)/silent"
        let post = OutgoingPost(id: "evt_1", url: url, secrets: [Self.secret], body: [])
        async let first = sender.send(post)
        async let second = sender.send(post)
        while receiver.requests.isEmpty { try await Task.sleep(for: .milliseconds(5)) }
        await sender.shutdown()
        let outcomes = await [first, second]
        #expect(outcomes.allSatisfy { $0.status == nil && $0.failure != nil && $0.milliseconds < 5_000 })
        #expect(await sender.send(post).failure == HookFailure.stopping.sentence)
        try await receiver.stop()
    }
}
