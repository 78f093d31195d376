import Testing

@testable import Gateway

@Suite struct SignInQueueTests {
    private func queue(of count: UInt64) -> SignInQueue {
        var queue = SignInQueue()
        for socket in 1...count { queue.add(socket, token: "t\(socket)") }
        return queue
    }

    private func start(_ queue: inout SignInQueue, at now: Int64) -> [UInt64] {
        var started: [UInt64] = []
        while let next = queue.next(at: now) { started.append(next.socket) }
        return started
    }

    @Test func `four sign in at a time, the newest first, and one that ends makes room for one`() {
        var queue = self.queue(of: 1_000)
        let first = self.start(&queue, at: 0)
        let madeRoom = [queue.remove(999), queue.remove(996)]
        let second = self.start(&queue, at: 1)
        #expect(first == [1_000, 999, 998, 997] && madeRoom == [true, false] && second == [995])
    }

    @Test func `slow sign-ins keep counting while others end`() {
        var queue = self.queue(of: 100)
        var started = self.start(&queue, at: 0)
        for turn: Int64 in 1...10 {
            _ = queue.remove(started[started.count - 1])
            started += self.start(&queue, at: turn * SignInQueue.leaseMilliseconds)
        }
        #expect(started.count == SignInQueue.runningMax + 10)
    }

    @Test func `sign-ins that hang hold up the others only for their lease`() {
        var queue = self.queue(of: 6)
        let lease = SignInQueue.leaseMilliseconds
        let started = [0, lease - 1, lease].map { self.start(&queue, at: $0) }
        #expect(started == [[6, 5, 4, 3], [], [2, 1]] && !queue.hasWaiting)
    }
}
