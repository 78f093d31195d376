import Dispatch
import Synchronization
import Testing

@testable import Replication

@Suite struct ThreadWorkPoolTests {
    /// Shuts a pool down while piece 0 runs and pieces 1 to 19 are queued. Returns the pieces that ran.
    private func finished(atShutdown: ThreadWorkPool.QueuedWork) async -> [Int] {
        let pool = ThreadWorkPool(WorkLimits(threads: 1), atShutdown: atShutdown)
        let finished = Mutex<[Int]>([])
        let gate = DispatchSemaphore(value: 0)
        pool.start()
        await withCheckedContinuation { (began: CheckedContinuation<Void, Never>) in
            pool.submit {
                began.resume()
                gate.wait()
                finished.withLock { $0.append(0) }
            }
        }
        for number in 1..<20 { pool.submit { finished.withLock { $0.append(number) } } }
        // An immediate task runs until it suspends, so the shutdown begins before the gate opens.
        let shutdown = Task.immediate { await pool.shutdown() }
        gate.signal()
        await shutdown.value
        return finished.withLock { $0 }
    }

    @Test func `a shutdown waits for queued work, which keeps its order`() async {
        #expect(await self.finished(atShutdown: .finish) == Array(0..<20))
    }

    @Test func `a pool that drops queued work still waits for running work`() async {
        #expect(await self.finished(atShutdown: .drop) == [0])
    }

    @Test func `work that arrives after a shutdown still runs`() async {
        let pool = ThreadWorkPool(WorkLimits(threads: 2))
        let hasRun = Mutex(false)
        pool.start()
        await pool.shutdown()
        pool.submit { hasRun.withLock { $0 = true } }
        #expect(hasRun.withLock { $0 })
        await pool.shutdown()
    }
}
