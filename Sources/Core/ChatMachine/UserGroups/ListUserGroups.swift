import ChatModel
import ClusterModel

/// A page of groups, sorted by id. Empty for a guest.
package struct ListUserGroups: DirectoryQuery {
    package static let kind = QueryKind.userGroups
    package static var result: AnswerCase<[UserGroupSummary]> { .userGroups }

    package let after: UserGroupID?
    package let limit: UInt32
    package let viewer: Principal

    package init(after: UserGroupID?, limit: UInt32, viewer: Principal) {
        self.after = after
        self.limit = limit
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.after)
        writer.write(self.limit)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.after = try reader.readOptional()
        self.limit = try reader.read()
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[UserGroupSummary]> {
        let groups = machine.userGroups(for: self.viewer).drop { group in self.after.map { group.id <= $0 } ?? false }
        return .answer(groups.prefix(ShardMachine.page(self.limit)).map { $0.summary(for: self.viewer.user) })
    }
}
