import ChatModel
import ClusterModel

/// All members of a group, sorted by id.
package struct ListUserGroupMembers: DirectoryQuery {
    package static let kind = QueryKind.userGroupMembers
    package static var result: AnswerCase<[UserID]> { .users }

    package let group: UserGroupID
    package let viewer: Principal

    package init(_ group: UserGroupID, viewer: Principal) {
        self.group = group
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.group)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.group = try reader.read()
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[UserID]> {
        guard let group = machine.userGroups(for: self.viewer).first(where: { $0.id == self.group }) else {
            throw .notFound
        }
        return .answer(group.members)
    }
}
