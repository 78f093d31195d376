import ChatModel
import ClientProtocol
import ClusterModel

/// Compares what people were told with what happened. Each rule returns its first violation, with the operations concerned.
struct UseCaseOracle {
    let operations: [Operation]
    let history: WorkspaceHistory

    /// The rules that hold at every moment.
    var violation: String? {
        self.unexplainedChange ?? self.emptyAcknowledgement ?? self.acceptedToken ?? self.unexplainedError
            ?? self.overusedInvite ?? self.unexplainedDeletion
    }

    /// What is still missing of the work that shards do after a response.
    func unfinishedWork(remnants: (UserID) -> [String]) -> String? { self.unsentMessage ?? self.remnant(remnants) }

    // MARK: Values

    /// Every change has an attempt of its own that asked for it, had begun, got no error and was not yet acknowledged. So a
    /// final value comes from a write that no acknowledged write followed, and only an unknown write lands late.
    private var unexplainedChange: String? {
        var unused: [Fact: [(began: VirtualTime, deadline: VirtualTime)]] = [:]
        var causedSince: [Fact: VirtualTime] = [:]
        for operation in self.operations {
            for attempt in operation.attempts {
                guard let deadline = attempt.effectDeadline else { continue }
                for fact in operation.writes { unused[fact, default: []].append((attempt.began, deadline)) }
                for fact in operation.consequences {
                    causedSince[fact] = min(causedSince[fact] ?? attempt.began, attempt.began)
                }
            }
        }
        for change in self.history.changes where !change.isImplied {
            if let since = causedSince[change.fact], since <= change.at { continue }
            let attempts = unused[change.fact] ?? []
            let open: [Int] = attempts.indices.filter {
                attempts[$0].began <= change.at && change.at <= attempts[$0].deadline
            }
            // The one that ends first, which leaves the most for later changes.
            guard let index = open.min(by: { attempts[$0].deadline < attempts[$1].deadline }) else {
                return "at \(change.at), \(change.fact) was applied twice, after its response or despite an error"
                    + self.story(of: change.fact.register)
            }
            unused[change.fact]?.remove(at: index)
        }
        return nil
    }

    /// What an acknowledged operation writes or needs was true at some moment while it ran.
    private var emptyAcknowledgement: String? {
        for operation in self.operations {
            guard let end = operation.acknowledgement?.ended else { continue }
            for fact in operation.writes + operation.needs
            where !self.history.held(fact, from: operation.began, through: end) {
                return "\(operation) was acknowledged without \(fact)" + self.story(of: fact.register)
            }
        }
        return nil
    }

    // MARK: Errors

    /// A request is not defeated by its own earlier attempts, and a failed one takes nothing from others.
    private var unexplainedError: String? {
        for operation in self.operations {
            for attempt in operation.attempts {
                guard case .failed(let code) = attempt.outcome, !self.explains(code, of: attempt, operation) else {
                    continue
                }
                let others: [Operation] = self.operations.filter {
                    $0.word != operation.word && $0.invite != nil && $0.invite == operation.invite
                }
                return "nothing explains the \(code.rawValue) of \(operation)" + Self.lines(others)
            }
        }
        return nil
    }

    private func explains(_ code: ProblemCode, of attempt: Operation.Attempt, _ operation: Operation) -> Bool {
        let rivals = self.operations.lazy.filter { $0.word != operation.word && $0.began <= attempt.ended ?? $0.began }
        switch code {
        case .aborted, .alreadyExists, .internal, .idempotencyKeyReused, .invalidToken: return false
        // A rival that was refused gives the name back only a moment later.
        case .nameTaken: return rivals.contains { $0.name == operation.name }
        case .inviteInvalid:
            return rivals.contains { rival in
                rival.invite == operation.invite
                    && rival.attempts.contains {
                        $0.effectDeadline != nil || $0.ended ?? attempt.began >= attempt.began
                    }
            }
        default: return true
        }
    }

    private var overusedInvite: String? {
        let signUps: [Operation] = self.operations.filter { $0.invite != nil && self.history.isSet(.created($0.word)) }
        for signUp in signUps {
            let alike: [Operation] = signUps.filter { $0.invite == signUp.invite }
            if alike.count > 1 { return "an invite for one use made \(alike.count) accounts" + Self.lines(alike) }
        }
        return nil
    }

    // MARK: Rights

    /// No node accepts a token once it has had a second to hear of the deactivation or the sign-out.
    private var acceptedToken: String? {
        for operation in self.operations {
            guard let attempt = operation.acknowledgement, let end = attempt.ended else { continue }
            for fact in operation.credentials
            where !self.history.held(fact, from: attempt.informedThrough, through: end) {
                return "the token of \(operation) was accepted after its access had ended"
                    + self.story(of: fact.register)
            }
        }
        return nil
    }

    private func reactivations(of user: UserID) -> [VirtualTime] {
        self.history.changes(of: .deactivated(user)).filter { $0.fact.value == "no" }.map(\.at)
    }

    /// Only a redaction deletes messages, and none that were written after a later reactivation.
    private var unexplainedDeletion: String? {
        for message in self.history.messages {
            guard let deletedAt = message.deletedAt else { continue }
            let since: VirtualTime = self.reactivations(of: message.author).last { $0 <= message.createdAt } ?? .zero
            let attempts: [Operation.Attempt] = self.operations.filter { $0.redacts == message.author }.flatMap(
                \.attempts)
            if attempts.contains(where: { $0.began <= deletedAt && $0.effectDeadline.map { $0 >= since } == true }) {
                continue
            }
            return "at \(deletedAt), \(message.id) of \(message.createdAt) was deleted without a redaction"
                + self.story(of: .deactivated(message.author))
        }
        return nil
    }

    /// Nothing stays of a redacted or erased person. After a reactivation that holds for what they wrote before.
    private func remnant(_ remnants: (UserID) -> [String]) -> String? {
        for operation in self.operations where operation.acknowledgement != nil {
            guard let user = operation.redacts ?? operation.erased else { continue }
            var left: [String] = self.history.messages.filter {
                $0.author == operation.redacts && $0.createdAt < operation.began && $0.deletedAt == nil
            }.map { "\($0.id) of \($0.createdAt)" }
            if !self.reactivations(of: user).contains(where: { $0 >= operation.began }) { left += remnants(user) }
            if !left.isEmpty { return "\(operation) has left \(left)" + self.story(of: .deactivated(user)) }
        }
        return nil
    }

    // MARK: Timers

    /// A scheduled message is posted, unless its author has lost the right in the meantime.
    private var unsentMessage: String? {
        for operation in self.operations where operation.acknowledgement != nil {
            guard let missing = operation.consequences.first(where: { self.history.value(of: $0.register) != $0.value })
            else { continue }
            let hasKeptRight: Bool = operation.needs.allSatisfy { need in
                self.history.changes(of: need.register).allSatisfy { $0.at < operation.began }
            }
            let wasDeactivated: Bool = operation.credentials.contains { credential in
                guard case .deactivated = credential.register else { return false }
                return !self.history.changes(of: credential.register).isEmpty
            }
            if hasKeptRight, !wasDeactivated { return "\(operation) has not led to \(missing)" }
        }
        return nil
    }

    // MARK: Reports

    /// The register's changes, and the operations that write it.
    private func story(of register: Register) -> String {
        let changes: [String] = self.history.changes(of: register).map { "\($0.fact.value) at \($0.at)" }
        let writers: [Operation] = self.operations.filter { operation in
            (operation.writes + operation.consequences).contains { $0.register == register }
        }
        return "\n  \(register): \(changes.joined(separator: ", "))" + Self.lines(writers)
    }

    private static func lines(_ operations: [Operation]) -> String { operations.map { "\n  \($0)" }.joined() }
}

extension Operation {
    fileprivate var erased: UserID? {
        for fact in self.writes {
            if case .erased(let user) = fact.register { return user }
        }
        return nil
    }
}
