import BackupArchive
import Synchronization

/// The upload of a shard's next base. A large one takes minutes or hours, so points go on with the old chain meanwhile.
final class BaseRenewal: Sendable {
    private final class Flag: Sendable {
        let isSet: Atomic<Bool> = Atomic(false)
    }

    let copier: ShardCopier
    private let done: Flag
    private let task: Task<Chain?, any Error>

    init(_ copier: ShardCopier) {
        let done = Flag()
        self.copier = copier
        self.done = done
        self.task = Task {
            defer { done.isSet.store(true, ordering: .releasing) }
            return try await copier.renewBase()
        }
    }

    var isDone: Bool { self.done.isSet.load(ordering: .acquiring) }

    func wait(until deadline: ContinuousClock.Instant) async throws {
        while !self.isDone, ContinuousClock.now < deadline { try await Task.sleep(for: .milliseconds(5)) }
    }

    /// Switches the shard to the new chain, or throws what stopped the upload. Call it between two points.
    func finish() async throws {
        if let chain = try await self.task.value { await self.copier.adopt(chain) }
    }

    /// Returns when the upload has stopped. Its result is dropped.
    func cancel() async {
        self.task.cancel()
        _ = await self.task.result
    }
}
