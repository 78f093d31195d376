import ChatModel
import ClusterModel

/// All legal holds, or one. For administrators. Since data version 5.
package struct ListHolds: DirectoryQuery {
    package static let kind = QueryKind.holds
    package static var result: AnswerCase<HoldList> { .value() }

    package let only: HoldID?
    package let actor: Principal

    package init(only: HoldID? = nil, by actor: Principal) {
        self.only = only
        self.actor = actor
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.only)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.only = try reader.readOptional()
        self.actor = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        if let refusal = machine.refusal(of: self.actor, below: .admin) { throw refusal }
        var holds = machine.sortedHolds
        if let only = self.only { holds = [try machine.hold(only, for: self.actor)] }
        return .answer(HoldList(holds: holds, keepsEverything: machine.holds.keepsEverything))
    }
}
