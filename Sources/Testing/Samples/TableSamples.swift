import ChatMachine
import ChatModel
import ClusterModel

/// The administrators' tables, notifications of reports, and the workspace's icon.
enum TableSamples {
    private static let ones: UInt64 = 0x0101_0101_0101_0101
    private static let person = UserID(high: 2 * ones, low: 2 * ones)
    private static let viewer = Principal(user: person, role: .admin, session: SessionID(high: 3 * ones, low: 3 * ones))
    private static let range = TableRange(isDescending: true, after: nil, limit: 7)
    private static let filter = PeopleFilter(
        text: "a", statuses: [.recent], roles: [.guest], order: .lastActive, activeSince: Timestamp(milliseconds: 5))

    static let people = ListPeopleTable(ShardID(1), filter, range, viewer: viewer)
    static let channels = ListChannelTable(
        ShardID(1), text: "a", statuses: [.archived], order: .members, range, viewer: viewer)
    static let hooks = ListHookTable(ShardID(1), range, viewer: viewer)

    static var all: [Sample] {
        [
            Sample("peopleTable", people), Sample("channelTable", channels), Sample("hookTable", hooks),
            Sample("reportFiled", ShardEffect.reportFiled(person)), Sample("report", NotificationKind.report),
            Sample("icon", WorkspaceOption.set(\.icon, nil)),
        ]
    }
}
