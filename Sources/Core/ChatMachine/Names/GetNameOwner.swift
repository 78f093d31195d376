import ChatModel
import ClusterModel

/// Who has a name now. A former username has no owner here, so nobody signs in or is matched by it.
package struct GetNameOwner: DirectoryQuery {
    package static let kind = QueryKind.nameOwner
    package static var result: AnswerCase<NameOwner?> { .nameOwner }

    package let name: UniqueName

    package init(_ name: UniqueName) {
        self.name = name
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.name)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.name = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<NameOwner?> {
        let held = machine.names[RecordKey.of(self.name)]
        if case .user(let user) = held?.owner, machine.isFormerUsername(self.name.name, of: user) {
            return .answer(nil)
        }
        return .answer(held.flatMap { $0.isConfirmed ? $0.owner : nil })
    }
}
