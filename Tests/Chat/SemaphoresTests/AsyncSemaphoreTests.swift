import Synchronization
import Testing

@testable import Semaphores

@Suite(.timeLimit(.minutes(1))) struct AsyncSemaphoreTests {
    /// Starts a task, and returns when it waits in the line.
    private func queue(
        at semaphore: AsyncSemaphore, _ acquire: @escaping @Sendable () async -> Bool
    ) async throws -> Task<Bool, Never> {
        let before = semaphore.waitingCount
        let task = Task { await acquire() }
        for _ in 0..<10_000 where semaphore.waitingCount == before { try await Task.sleep(for: .milliseconds(1)) }
        try #require(semaphore.waitingCount == before + 1)
        return task
    }

    @Test func `a light task does not overtake, and too much waiting weight is refused`() async throws {
        let semaphore = AsyncSemaphore(limit: 10)
        #expect(await semaphore.acquire(6, waitingMax: 0))
        let heavy = try await self.queue(at: semaphore) { await semaphore.acquire(6, waitingMax: 10) }
        let light = try await self.queue(at: semaphore) { await semaphore.acquire(4, waitingMax: 10) }
        #expect(await !semaphore.acquire(1, waitingMax: 10))
        semaphore.release(6)
        #expect(await [heavy.value, light.value] == [true, true])
        #expect(await !semaphore.acquire(1, waitingMax: 0))
    }

    @Test func `a cancelled task leaves the line and takes nothing`() async throws {
        let semaphore = AsyncSemaphore(limit: 1)
        #expect(await semaphore.acquireUnlessCancelled(key: "a"))
        var tasks: [Task<Bool, Never>] = []
        for _ in 0..<3 {
            tasks.append(try await self.queue(at: semaphore) { await semaphore.acquireUnlessCancelled(key: "a") })
        }
        tasks[0].cancel()
        #expect(await !tasks[0].value)
        #expect(await semaphore.acquireUnlessCancelled(key: "b"))
        semaphore.release(key: "a")
        #expect(await tasks[1].value)
        #expect(semaphore.waitingCount == 1)
        semaphore.release(key: "a")
        #expect(await tasks[2].value)
    }

    @Test func `a task that ignores cancellation keeps its place`() async throws {
        let semaphore = AsyncSemaphore(limit: 1)
        await semaphore.acquire()
        let task = try await self.queue(at: semaphore) { await semaphore.acquire(waitingMax: 1) }
        task.cancel()
        #expect(semaphore.waitingCount == 1)
        semaphore.release()
        #expect(await task.value)
    }

    @Test func `closing refuses those who wait and those who come`() async throws {
        let semaphore = AsyncSemaphore(limit: 1)
        await semaphore.acquire()
        let task = try await self.queue(at: semaphore) { await semaphore.acquireUnlessCancelled(key: "") }
        semaphore.close()
        #expect(await !task.value)
        semaphore.release()
        #expect(await !semaphore.acquireUnlessCancelled(key: ""))
    }

    @Test func `cancellations that race with admissions neither exceed the limit nor lose a slot`() async {
        let semaphore = AsyncSemaphore(limit: 3)
        let inside = Mutex(0)
        let tasks = (0..<2_000).map { _ in
            Task { @Sendable in
                guard await semaphore.acquireUnlessCancelled(key: "") else { return }
                let count = inside.withLock {
                    $0 += 1
                    return $0
                }
                #expect(count <= 3)
                await Task.yield()
                inside.withLock { $0 -= 1 }
                semaphore.release()
            }
        }
        for (index, task) in tasks.enumerated() where index % 2 == 0 { task.cancel() }
        for task in tasks { await task.value }
        #expect(await semaphore.acquire(3, waitingMax: 0))
    }
}
