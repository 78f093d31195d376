import ChatMachine
import ChatModel
import ClusterModel

enum RightsSamples {
    private static let ones: UInt64 = 0x0101_0101_0101_0101
    private static let channel = ChannelID(high: ones, low: ones)
    private static let person = UserID(high: 2 * ones, low: 2 * ones)
    private static let actor = Principal(user: person, role: .admin, session: SessionID(high: 3 * ones, low: 3 * ones))
    private static let invite = InviteRecord(
        id: InviteID(high: 4 * ones, low: 4 * ones), role: .guest, usesMax: 1, uses: 0,
        expiresAt: Timestamp(milliseconds: 6), createdBy: person, createdAt: Timestamp(milliseconds: 5))

    static let createInvite = CreateInviteWithTerms(
        CreateInvite(invite, by: actor), InviteTerms(of: invite.id, channels: [channel], accountDays: 7))
    static let setEnd = SetAccountEnd(of: person, at: Timestamp(milliseconds: 6), by: actor)
    static let terms = GetInviteTerms([invite.id])
    static let ends = GetAccountEnds([person])

    static var all: [Sample] {
        let options: [WorkspaceOption] = [
            .set(\.channelPolicy.publicChannelRight, .moderators), .set(\.channelPolicy.privateChannelRight, .admins),
            .set(\.inviteRight, .members),
            .set(\.integrations, .approval), .set(\.channelPolicy.retentionDaysMin, 7),
            .set(\.channelPolicy.retentionDaysMax, nil), .set(\.channelPolicy.deleteWindowSeconds, 9),
        ]
        let policy = WorkspaceSettings.initial.setting(options).channelPolicy
        return options.map { Sample($0.name, $0) } + [
            Sample("createInviteWithTerms", createInvite), Sample("setAccountEnd", setEnd),
            Sample("inviteTerms", terms), Sample("accountEnds", ends),
            Sample("any", AccountEnd(of: person, at: Timestamp(milliseconds: 6))),
            Sample("channelPolicyChanged", ShardEffect.channelPolicyChanged(policy)),
            Sample("joinInvitedChannel", ShardEffect.joinInvitedChannel(channel, person, by: actor)),
            Sample("deleteWindowOver", Refusal.deleteWindowOver),
        ]
    }
}
