import Foundation
import Synchronization
import Testing

@testable import Replication

@Suite struct ThreadWorkPoolTests {
    @Test func `a shutdown waits for queued work, which keeps its order`() async {
        let pool = ThreadWorkPool(threads: 1)
        let finished = Mutex<[Int]>([])
        pool.start()
        for number in 0..<20 {
            pool.submit {
                // Keeps the others queued until the shutdown has begun.
                if number == 0 { Thread.sleep(forTimeInterval: 0.2) }
                finished.withLock { $0.append(number) }
            }
        }
        await pool.shutdown()
        #expect(finished.withLock { $0 } == Array(0..<20))
    }

    @Test func `a pool that drops queued work still waits for running work`() async {
        let pool = ThreadWorkPool(threads: 1, atShutdown: .drop)
        let finished = Mutex<[String]>([])
        pool.start()
        await withCheckedContinuation { (began: CheckedContinuation<Void, Never>) in
            pool.submit {
                pool.submit { finished.withLock { $0.append("queued") } }
                began.resume()
                for _ in 0..<10_000 where !pool.dropsWork { Thread.sleep(forTimeInterval: 0.001) }
                finished.withLock { $0.append("running") }
            }
        }
        await pool.shutdown()
        pool.submit { finished.withLock { $0.append("late") } }
        #expect(finished.withLock { $0 } == ["running"])
    }

    @Test func `work that arrives after a shutdown still runs`() async {
        let pool = ThreadWorkPool(threads: 2)
        let hasRun = Mutex(false)
        pool.start()
        await pool.shutdown()
        pool.submit { hasRun.withLock { $0 = true } }
        #expect(hasRun.withLock { $0 })
        await pool.shutdown()
    }
}
