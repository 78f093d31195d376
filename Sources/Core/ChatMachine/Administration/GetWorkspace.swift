import ChatModel
import ClusterModel

package struct GetWorkspace: DirectoryQuery {
    package static let kind = QueryKind.workspace
    package static var result: AnswerCase<WorkspaceSettings> { .workspace }

    package init() {}

    package func encode(into writer: inout ByteWriter) {}
    package init(from reader: inout ByteReader) throws(WireError) {}

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<WorkspaceSettings> {
        try machine.workspaceAnswer()
    }
}
