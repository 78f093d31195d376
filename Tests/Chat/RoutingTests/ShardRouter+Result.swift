import ChatMachine
import ChatModel
import ChatService

@testable import Routing

extension ShardRouter {
    /// What the log says of a command, a refusal included.
    func result(_ command: any Command) async throws(ServiceError) -> CommandResult {
        let result: Result<CommandResult, ServiceError> = await withCheckedContinuation { continuation in
            self.perform(command) { continuation.resume(returning: $0) }
        }
        return try result.get()
    }
}
