import ChatMachine
import ChatModel
import ClusterModel

/// Announcement channels and the approval of integrations. All bytes of an id are alike, so the golden table can be read.
enum ApprovalSamples {
    private static let channel = ChannelID(high: 0x0101_0101_0101_0101, low: 0x0101_0101_0101_0101)
    private static let person = UserID(high: 0x0202_0202_0202_0202, low: 0x0202_0202_0202_0202)
    private static let actor = Principal(
        user: Self.person, role: .member, session: SessionID(high: 0x0303_0303_0303_0303, low: 0x0303_0303_0303_0303))

    static var all: [Sample] {
        let rights = ChannelRightsPatch(post: .owners, add: .everyone, posters: [Self.person])
        let new = NewChannel(id: Self.channel, name: "a", folded: "a", type: .public, topic: "")
        var extra = ChannelExtra(folded: "a", nameEpoch: 0, broadcastRight: nil, retentionDays: 7)
        extra.rights = rights.initial
        let bot = IntegrationID.bot(Self.person)
        let hook = IntegrationID.webhook(HookID(high: Self.channel.high, low: Self.channel.low))
        var integration = Integration(id: hook, name: "a", owner: Self.person, scopes: .read, approval: Approval())
        (integration.urls, integration.channels) = (["b"], [Self.channel])
        return [
            Sample(
                "updateChannelRights",
                UpdateChannelRights(UpdateChannel(Self.channel, ChannelPatch(), by: Self.actor), rights)),
            Sample("createChannelWithRights", CreateChannelWithRights(CreateNamedChannel(new, by: Self.actor), rights)),
            Sample("importChannelRights", ImportChannelRights(Self.channel, rights, by: Self.actor)),
            Sample("withRights", extra),
            Sample("postingRestricted", Refusal.postingRestricted),
            Sample("setIntegrationState", SetIntegrationState(bot, .blocked, version: 4, decision: 5, by: Self.actor)),
            Sample("integrations", ListIntegrations(state: .waiting, after: hook, limit: 6, viewer: Self.actor)),
            Sample("integrationStates", GetIntegrationStates([bot])),
            Sample("any", integration),
            Sample("approvalRequested", ShardEffect.approvalRequested(Self.person)),
            Sample("setBotApproved", ShardEffect.setBotApproved(Self.person, true)),
            Sample("approval", NotificationKind.approval),
        ]
    }
}

extension ValueGenerator {
    mutating func channelRights() -> ChannelRightsPatch {
        ChannelRightsPatch(
            post: self.optional(self.pick(ChannelRights.Right.allCases)),
            reply: self.optional(self.pick(ChannelRights.Right.allCases)),
            add: self.optional(self.pick(ChannelRights.Right.allCases)), posters: self.optional([self.id(UserID.self)]))
    }

    mutating func integrationID() -> IntegrationID { self.chance() ? .bot(self.id()) : .webhook(self.id()) }
}
