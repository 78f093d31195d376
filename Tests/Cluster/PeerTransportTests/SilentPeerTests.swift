import ClusterModel
import Dispatch
import NIOCore
import NIOPosix
import Testing

@testable import PeerTransport

/// Real sockets on loopback, and real time.
@Suite(.timeLimit(.minutes(2))) struct SilentPeerTests {
    @Test func `a hung peer counts as disconnected, and returns over the same connections`() async throws {
        let threads = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let hungLoop: any EventLoop = threads.next()
        let ada = try await Node.start(1)
        let grace = try await Node.start(2, adjust: { $0.raftLoop = hungLoop })
        ada.connect(to: grace)
        await ada.isConnected(to: grace)
        ada.recorder.forget()

        let resume = DispatchSemaphore(value: 0)
        hungLoop.execute { resume.wait() }
        ada.transport.startRelaying()
        while ada.transport.send([1], to: grace.id, on: .control) == .queued {
            try await Task.sleep(for: .milliseconds(100))
        }
        await ada.recorder.wait { $0.events.count >= 4 }
        let kinds: [ConnectionKind] = [.control, .append, .bulk, .calls]
        let closed: [PeerEvent] = kinds.map { .closed(grace.id, $0) }
        #expect(ada.recorder.record.events == closed)
        #expect(ada.transport.send([2], to: grace.id, on: .calls) == .notConnected)
        #expect(ada.transport.openKinds(to: grace.id) == kinds)

        // Grace sends nothing of her own, so only her pong can end the silence.
        resume.signal()
        await ada.isConnected(to: grace)
        let opened: [PeerEvent] = kinds.map { .opened(grace.id, $0) }
        let expected: [PeerEvent] = closed + opened + [PeerEvent.connected(grace.id)]
        #expect(ada.recorder.record.events == expected)
        #expect(ada.transport.statistics.silences == 1)
        #expect(ada.transport.send([3], to: grace.id, on: .calls) == .queued)
        await grace.recorder.wait { $0.messages.contains([3]) }
        #expect(!grace.recorder.record.messages.contains([2]))

        await ada.transport.shutdown()
        await grace.transport.shutdown()
        try await threads.shutdownGracefully()
    }
}
