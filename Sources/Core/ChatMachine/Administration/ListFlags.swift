import ChatModel
import ClusterModel

package struct ListFlags: DirectoryQuery {
    package static let kind = QueryKind.flags
    package static var result: AnswerCase<[FlagRecord]> { .flags }

    package let isOpen: Bool
    package let after: FlagID?
    package let limit: UInt32
    package let actor: Principal

    package init(isOpen: Bool, after: FlagID?, limit: UInt32, by actor: Principal) {
        self.isOpen = isOpen
        self.after = after
        self.limit = limit
        self.actor = actor
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.isOpen)
        writer.write(self.after)
        writer.write(self.limit)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.isOpen = try reader.read()
        self.after = try reader.readOptional()
        self.limit = try reader.read()
        self.actor = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[FlagRecord]> {
        try machine.flagsAnswer(self.isOpen, self.after, self.limit, self.actor)
    }
}
