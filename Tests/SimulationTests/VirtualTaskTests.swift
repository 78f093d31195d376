import Testing

@testable import Simulation

@Suite struct VirtualTaskTests {
    private let scheduler = VirtualScheduler()
    private let loop: VirtualLoop
    private let notes = Notes()

    /// One world has one thread.
    private final class Notes: @unchecked Sendable {
        var lines: [String] = []
    }

    init() { self.loop = VirtualLoop(self.scheduler) }

    private func sleep(_ seconds: UInt64) async {
        do {
            try await self.loop.sleep(for: .seconds(seconds))
            self.notes.lines.append("woke at \(self.scheduler.now)")
        } catch {
            self.notes.lines.append("failed at \(self.scheduler.now)")
        }
    }

    @Test func `child tasks run in virtual time, and cancelling one ends its sleep`() {
        Task(executorPreference: self.loop) {
            await withTaskGroup(of: Void.self) { group in
                for seconds: UInt64 in [3_600, 2] { group.addTask { await self.sleep(seconds) } }
                await group.next()
                group.cancelAll()
            }
        }
        while self.scheduler.runNext() {}
        #expect(self.notes.lines == ["woke at 2.000", "failed at 2.000"])
    }

    @Test func `a task waits while its node is paused`() {
        Task(executorPreference: self.loop) { await self.sleep(1) }
        self.scheduler.schedule(after: .milliseconds(500)) { self.loop.pause() }
        self.scheduler.schedule(after: .seconds(4)) { self.loop.resume() }
        while self.scheduler.runNext() {}
        #expect(self.notes.lines == ["woke at 4.000"])
    }

    @Test func `a crash fails every wait of its tasks, and the next process has its own`() {
        Task(executorPreference: self.loop) {
            await self.sleep(5)
            await self.sleep(5)
        }
        self.scheduler.schedule(after: .seconds(1)) {
            self.loop.kill()
            Task(executorPreference: self.loop) { await self.sleep(1) }
        }
        while self.scheduler.runNext() {}
        #expect(self.notes.lines == ["failed at 1.000", "failed at 1.000", "woke at 2.000"])
    }
}
