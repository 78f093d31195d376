import ClusterModel
import Dispatch
import Testing

@testable import Replication

@Suite struct WorkQueueTests {
    private let start: ContinuousClock.Instant = .now

    private func time(_ milliseconds: Int) -> ContinuousClock.Instant { self.start + .milliseconds(milliseconds) }
    private func file(_ shard: UInt16) -> WorkStrand { .file(ShardID(shard)) }

    /// Piece n is for the file `shards[n]`, or has no strand.
    private func queue(threads: Int, _ shards: [UInt16?]) -> WorkQueue<Int> {
        var queue = WorkQueue<Int>(WorkLimits(threads: threads, spareThreads: 2, stuckAfter: .milliseconds(100)))
        for (number, shard) in shards.enumerated() { queue.add(number, to: shard.map(self.file), at: self.start) }
        return queue
    }

    /// Ends the running work of `ended`, and returns all pieces that then begin.
    private func step(_ queue: inout WorkQueue<Int>, at milliseconds: Int, ended: [UInt16?] = []) -> [Int] {
        for shard in ended { queue.end(shard.map(self.file), at: self.time(milliseconds)) }
        var begun: [Int] = []
        while let next = queue.begin(at: self.time(milliseconds)) { begun.append(next.work) }
        return begun
    }

    @Test func `a file occupies one thread, keeps its order, and takes turns with the others`() {
        var queue = self.queue(threads: 2, [1, 1, 1, 2, 3])
        let steps: [[Int]] = [
            self.step(&queue, at: 0), self.step(&queue, at: 1, ended: [1]), self.step(&queue, at: 2, ended: [2, 3]),
            self.step(&queue, at: 5_000), self.step(&queue, at: 5_001, ended: [1]),
            self.step(&queue, at: 5_002, ended: [1]),
        ]
        let expected: [[Int]] = [[0, 3], [4], [1], [], [2], []]
        #expect(steps == expected)
        #expect(queue.isEmpty)
    }

    @Test func `a spare takes the place of each stuck thread, while there are spares`() {
        var queue = self.queue(threads: 1, [1, 2, 3, 4])
        let first: [Int] = self.step(&queue, at: 0)
        let attempt: ContinuousClock.Instant? = queue.nextAttempt(after: self.time(0))
        let later: [[Int]] = [
            self.step(&queue, at: 99), self.step(&queue, at: 100), self.step(&queue, at: 200),
            self.step(&queue, at: 300), self.step(&queue, at: 400, ended: [2]),
        ]
        let expected: [[Int]] = [[], [1], [2], [], [3]]
        #expect(first == [0])
        #expect(attempt == self.time(100))
        #expect(later == expected)
        #expect(queue.nextAttempt(after: self.time(400)) == nil)
    }

    @Test func `work without a strand runs alone and in order`() {
        var queue = self.queue(threads: 2, [1, nil, nil, 2, 3])
        let steps: [[Int]] = [
            self.step(&queue, at: 0), self.step(&queue, at: 500), self.step(&queue, at: 500, ended: [1]),
            self.step(&queue, at: 1_000), self.step(&queue, at: 1_000, ended: [nil]),
            self.step(&queue, at: 1_000, ended: [nil]),
        ]
        let expected: [[Int]] = [[0], [], [1], [], [2], [3, 4]]
        #expect(steps == expected)
    }

    @Test func `slow reads add up to a delay, and waiting for a thread does not`() {
        var queue = self.queue(threads: 1, [1, 1, 2])
        _ = self.step(&queue, at: 0)
        _ = self.step(&queue, at: 150, ended: [1])
        _ = self.step(&queue, at: 190, ended: [2])
        let early: [WorkStrand] = queue.strands(delayedBy: .milliseconds(180), at: self.time(219))
        let late: [WorkStrand] = queue.strands(delayedBy: .milliseconds(180), at: self.time(220))
        #expect(early.isEmpty)
        #expect(late == [self.file(1)])
    }

    @Test func `many quick reads make a wait, and no slow file`() {
        var queue = self.queue(threads: 2, Array(repeating: 1, count: 700))
        _ = self.step(&queue, at: 0)
        for turn in 1...500 { _ = self.step(&queue, at: turn * 10, ended: [1]) }
        #expect(queue.strands(delayedBy: .seconds(2), at: self.time(5_000)).isEmpty)
        #expect((.milliseconds(1_990) ... .milliseconds(2_000)).contains(queue.expectedWait(in: self.file(1))))
        #expect(queue.expectedWait(in: self.file(2)) <= .milliseconds(10))

        for shard in UInt16(2)...41 {
            for _ in 0..<10 { queue.add(0, to: self.file(shard), at: self.time(5_000)) }
        }
        #expect(queue.expectedWait(in: self.file(2)) > .seconds(2))
    }

    @Test func `one stall does not make the next reads seem late`() {
        var queue = self.queue(threads: 1, Array(repeating: 1, count: 50))
        _ = self.step(&queue, at: 0)
        _ = self.step(&queue, at: 60_000, ended: [1])
        #expect(queue.expectedWait(in: self.file(1)) < .milliseconds(200))
    }

    @Test(.timeLimit(.minutes(1))) func `a pool of one thread goes on while a file hangs`() async {
        let pool = ThreadWorkPool(WorkLimits(threads: 1, stuckAfter: .milliseconds(10)))
        let gate = DispatchSemaphore(value: 0)
        pool.start()
        pool.submit(in: self.file(1)) { gate.wait() }
        await withCheckedContinuation { (done: CheckedContinuation<Void, Never>) in
            pool.submit(in: self.file(2)) { done.resume() }
        }
        #expect(pool.strands(delayedBy: .milliseconds(10)).contains(self.file(1)))
        gate.signal()
        await pool.shutdown()
        #expect(pool.strands(delayedBy: .zero).isEmpty)
    }
}
