import ChatModel
import ClusterModel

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

    package func answer(from machine: ShardMachine) throws(Refusal) -> Found<NameOwner?> {
        let held = machine.names[RecordKey.of(self.name)]
        return .answer(held.flatMap { $0.isConfirmed ? $0.owner : nil })
    }
}
