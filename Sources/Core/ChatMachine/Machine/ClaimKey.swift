import ChatModel
import ClusterModel

/// What became of an idempotency key that a request has come with.
package enum KeyClaim: Sendable, Equatable {
    /// The request is the first with it and goes on.
    case claimed
    /// Claimed before. Not complete: the request is under way or was cut off.
    case known(isComplete: Bool)
}

extension ResultCase<KeyClaim> {
    fileprivate static var claim: Self {
        Self(
            wrap: { claim in
                switch claim {
                case .claimed: .done
                case .known(let isComplete): .keyed(isComplete: isComplete)
                }
            },
            unwrap: { result in
                if case .done = result { return .claimed }
                if case .keyed(let isComplete) = result { return .known(isComplete: isComplete) }
                return nil
            })
    }
}

/// The first of a request with an idempotency key goes on; later ones get its answer.
package struct ClaimKey: UserCommand {
    package static let kind = CommandKind.claimKey
    package static var result: ResultCase<KeyClaim> { .claim }

    package let key: IdempotencyKey

    package init(_ key: IdempotencyKey) {
        self.key = key
    }

    package var user: UserID { self.key.user }

    package var isWellFormed: Bool {
        self.key.key.fits(1...FormLimits.idempotencyKeyBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.key)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.key = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> KeyClaim {
        try machine.claimKey(self.key, &effects)
    }
}
