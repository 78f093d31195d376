import ChatModel
import ClusterModel

/// Remembers the entries that a count has found settled. They count as read already, so it may be lost, late or repeated.
package struct SettleNotifications: UserCommand {
    package static let kind: CommandKind = .settleNotifications
    package static var result: ResultCase<Void> { .done }
    package static var introducedIn: FeatureVersion { .seventh }

    package let user: UserID
    package let numbers: [UInt64]
    /// Of the `OpenNotifications` that the count began with.
    package let generation: UInt64

    package init(_ user: UserID, _ numbers: [UInt64], generation: UInt64) {
        self.user = user
        self.numbers = numbers
        self.generation = generation
    }

    package var isWellFormed: Bool { self.numbers.count <= ListNotifications.limitMax }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(numbers: self.numbers)
        writer.writeVariable(self.generation)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.numbers = try reader.readNumbers()
        self.generation = try reader.readVariable()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        let isChanged = machine.users[self.user]?.extras.inbox.settle(Set(self.numbers), generation: self.generation)
        if isChanged == true { machine.putInbox(of: self.user, &effects) }
    }
}
