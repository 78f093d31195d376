import ChatMachine
import ClusterModel

/// Whether this node's copy of the directory may decide who has access.
package enum DirectoryCopy: Sendable, Hashable {
    /// The node knows of nothing newer.
    case current
    /// The node is asking its peers, or expects entries that it has just heard of. Requests wait.
    case catchingUp
    /// Those entries are overdue, or there is no copy. Tokens get `not_ready`.
    case behind
}

extension ChatService {
    // For a service without replicas.
    package var directoryCopy: DirectoryCopy { .current }
    package func whenDirectoryIsCurrent(_ completion: @escaping @Sendable (Bool) -> Void) { completion(true) }

    /// Call it before `directory` decides about access. It suspends only while the copy is catching up.
    ///
    /// - Returns: false if the copy is behind.
    package func awaitCurrentDirectory() async -> Bool {
        switch self.directoryCopy {
        case .current: return true
        case .behind: return false
        case .catchingUp:
            return await withCheckedContinuation { continuation in
                self.whenDirectoryIsCurrent { continuation.resume(returning: $0) }
            }
        }
    }

    /// For what must go on without the directory, such as finding a name in a message. Its leader answers if it can, and
    /// otherwise this node's copy.
    package func answerOrUseCopy<Asked: DirectoryQuery>(
        _ query: Asked, consistency: Consistency = .linearizable
    ) async throws(ServiceError) -> Asked.Answer {
        if consistency == .linearizable, !self.stoppedShards.contains(.directory) {
            do throws(ServiceError) {
                return try await self.answer(query)
            } catch {
                guard error.isShardUnavailable else { throw error }
            }
        }
        return try await self.answer(query, consistency: .local)
    }
}
