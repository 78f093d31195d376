import NIOCore
import NIOPosix
import Synchronization
import Testing

@testable import Gateway

@Suite struct YieldingTests {
    /// A loop polls its sockets once between two ticks.
    private final class Ticks: NIOEventLoopMetricsDelegate {
        let count = Atomic(0)

        func processedTick(info: NIOEventLoopTickInfo) { self.count.add(1, ordering: .relaxed) }
    }

    private static func slices(_ left: Int, on loop: any EventLoop, done: EventLoopPromise<Void>) {
        guard left > 0 else { return done.succeed() }
        // What a slice leaves behind, such as the teardown of the sockets that it closed.
        loop.execute {
            let end = NIODeadline.now() + .milliseconds(6)
            while NIODeadline.now() < end {}
        }
        // A debug build can use up the default delay while it sets the timer.
        loop.executeAfterInput(delay: .milliseconds(5)) { Self.slices(left - 1, on: loop, done: done) }
    }

    @Test func `the loop polls between slices that queue tasks of their own`() async throws {
        let ticks = Ticks()
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1, metricsDelegate: ticks)
        let loop = group.next()
        let done = loop.makePromise(of: Void.self)
        loop.execute { Self.slices(100, on: loop, done: done) }
        try await done.futureResult.get()
        try await group.shutdownGracefully()
        // A thread that is preempted just after it sets the timer misses a poll.
        #expect(ticks.count.load(ordering: .relaxed) > 50)
    }
}
