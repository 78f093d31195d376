import ChatModel
import ClusterModel

/// The groups that have one of these ids or handles. Empty for a guest.
package struct FindUserGroups: DirectoryQuery {
    package static let kind = QueryKind.namedUserGroups
    package static var result: AnswerCase<[UserGroupSummary]> { .userGroups }

    package let ids: [UserGroupID]
    package let handles: [String]
    package let viewer: Principal

    package init(ids: [UserGroupID] = [], handles: [String] = [], viewer: Principal) {
        self.ids = ids
        self.handles = handles
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.ids)
        writer.write(self.handles)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.ids = try reader.readArray(bytesEach: 16)
        self.handles = try reader.readArray()
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[UserGroupSummary]> {
        let (ids, handles) = (Set(self.ids), Set(self.handles))
        let groups = machine.userGroups(for: self.viewer).filter { ids.contains($0.id) || handles.contains($0.handle) }
        return .answer(groups.map { $0.summary(for: self.viewer.user) })
    }
}
