import ChatModel
import ChatService
import ClientProtocol

extension Problem {
    package init(_ error: ServiceError) {
        switch error {
        case .unavailable(let seconds): self.init(.unavailable, retryAfterSeconds: max(seconds, 1))
        // The type is named, since the error has cases of the same names and would call itself for ever.
        case .outcomeUnknown: self.init(ProblemCode.outcomeUnknown)
        case .overloaded: self.init(ProblemCode.overloaded)
        case .storageFull: self.init(ProblemCode.diskFull)
        case .damaged:
            self.init(.unavailable, detail: "The stored data is damaged. An administrator must repair it.")
        case .refused(let refusal): self.init(refusal)
        case .foreignAnswer: self.init(ProblemCode.internal)
        }
    }

    /// Why a message was not posted.
    ///
    /// - Parameter key: the field that its idempotency key came in.
    package init(ofPost error: ServiceError, key: String = "client_id") {
        switch error {
        case .refused(.invalid):
            self.init([FieldError(field: "thread_id", .invalidReference("must be a top-level message, not a reply"))])
        case .refused(.notFound): self.init(.notFound, detail: Self.notFoundDetail("channel or thread"))
        case .refused(.forbidden): self.init(.forbidden, detail: "You must be a member of the channel to post in it.")
        case .refused(.unusableFile):
            self.init([
                FieldError(
                    field: "file_ids",
                    .invalidReference(
                        "must be files that you uploaded to this channel, completed and have not posted yet"))
            ])
        case .refused(.idempotencyKeyReused):
            self.init(
                .idempotencyKeyReused,
                errors: [
                    FieldError(
                        field: key, .alreadyUsed("was already used for a different message in the last 24 hours"))
                ])
        case .refused, .unavailable, .outcomeUnknown, .overloaded, .storageFull, .damaged, .foreignAnswer:
            self.init(error)
        }
    }

    /// What a client is told of an error that a use case threw.
    package init(anyOf error: any Error) {
        switch error {
        case let problem as Problem: self = problem
        case let error as ServiceError: self = Problem(error)
        default: self = Problem(.internal)
        }
    }
}
