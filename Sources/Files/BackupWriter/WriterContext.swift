import BackupArchive
import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Logging
import Persistence
import Routing

/// What all parts of the writer use.
struct WriterContext: Sendable {
    let settings: BackupSettings
    let cluster: ClusterID
    let router: Router
    let source: BackupSource
    let chunks: any ChunkStore
    let progress: WriterProgress
    let logger: Logger

    /// Asks the directory's leader, so a replaced writer cannot miss it.
    @discardableResult
    func confirmLease(epoch: UInt64) async throws -> BackupLease {
        guard let lease = try await self.router.answer(GetBackupLease()), lease.epoch == epoch else {
            throw WriterError.leaseLost
        }
        return lease
    }
}

enum WriterError: Error, Hashable, CustomStringConvertible {
    case leaseLost
    case cutsOvertaken
    case chunksUnavailable(ShardID)

    var description: String {
        switch self {
        case .leaseLost: "another node has taken over the backup"
        case .cutsOvertaken: "the cluster discarded log entries or new files faster than they could be copied"
        case .chunksUnavailable(let shard):
            "files of shard \(shard) cannot be read while a node or the bucket of --files-store is down"
        }
    }

    /// Any error of the writer, in words for an operator.
    static func explain(_ error: any Error) -> String {
        switch error as? ServiceError {
        case .storageFull?: "the disk of the directory's leader is full"
        case .unavailable?, .outcomeUnknown?, .overloaded?: "a shard's leader did not respond"
        case .damaged?: "a shard's file is damaged"
        case .refused?, .foreignAnswer?, nil: "\(error)"
        }
    }
}

extension Collection where Element: Sendable {
    /// Transforms up to `width` elements at a time. The results are in no particular order.
    func mapConcurrently<Value: Sendable>(
        width: Int, _ transform: @escaping @Sendable (Element) async throws -> Value
    ) async throws -> [Value] {
        try await withThrowingTaskGroup(of: Value.self) { tasks in
            var results: [Value] = []
            for (number, element) in self.enumerated() {
                if number >= width, let result = try await tasks.next() { results.append(result) }
                tasks.addTask { try await transform(element) }
            }
            for try await result in tasks { results.append(result) }
            return results
        }
    }
}
