import ChatModel
import ClusterModel

/// The outgoing webhooks that the viewer manages, with their secrets.
package struct ListOutgoingHooks: DirectoryQuery {
    package static let kind = QueryKind.outgoingHooks
    package static var result: AnswerCase<[OutgoingHook]> { .outgoingHooks }

    package let viewer: Principal

    package init(viewer: Principal) { self.viewer = viewer }

    package func encode(into writer: inout ByteWriter) { writer.write(self.viewer) }
    package init(from reader: inout ByteReader) throws(WireError) { self.viewer = try reader.read() }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        try machine.outgoingHooksAnswer(self.viewer)
    }
}
