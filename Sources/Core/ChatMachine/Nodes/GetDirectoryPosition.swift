import ChatModel
import ClusterModel

/// Tells a node whether its copy of the directory is behind. Asked by nodes only. Since data version 6.
package struct GetDirectoryPosition: DirectoryQuery {
    package static let kind = QueryKind.directoryPosition
    package static var result: AnswerCase<DirectoryPosition> { .value() }

    package init() {}

    package func encode(into writer: inout ByteWriter) {}
    package init(from reader: inout ByteReader) throws(WireError) {}

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<DirectoryPosition> {
        .answer(DirectoryPosition(machine.incarnation, machine.lastApplied))
    }
}

/// A position in the directory's log. A forced quorum reuses indices, so a later incarnation is ahead whatever its index.
package struct DirectoryPosition: Sendable, Hashable, Comparable, Wire {
    package static let zero = DirectoryPosition(.founding, .zero)

    package let incarnation: GroupIncarnation
    package let index: LogIndex

    package init(_ incarnation: GroupIncarnation, _ index: LogIndex) {
        self.incarnation = incarnation
        self.index = index
    }

    package static func < (left: DirectoryPosition, right: DirectoryPosition) -> Bool {
        (left.incarnation, left.index) < (right.incarnation, right.index)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.incarnation)
        writer.write(self.index)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.incarnation = try reader.read()
        self.index = try reader.read()
    }
}
