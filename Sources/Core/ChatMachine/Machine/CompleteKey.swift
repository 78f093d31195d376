import ChatModel
import ClusterModel

/// Keeps the answer of a request whose key was claimed.
package struct CompleteKey: UserCommand {
    package static let kind = CommandKind.completeKey

    package let key: IdempotencyKey
    package let answer: StoredAnswer

    package init(_ key: IdempotencyKey, _ answer: StoredAnswer) {
        self.key = key
        self.answer = answer
    }

    package var user: UserID { self.key.user }

    package var isWellFormed: Bool {
        self.key.key.fits(1...FormLimits.idempotencyKeyBytesMax)
            && self.answer.body.count <= FormLimits.storedBodyBytesMax
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.key)
        writer.write(self.answer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.key = try reader.read()
        self.answer = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.completeKey(self.key, self.answer, &effects)
    }
}
