import ChatMachine
import ChatModel
import ClusterModel

// The values of what the page begins with. All bytes of an id are alike, so the golden table can be read.

extension ValueGenerator {
    static var pageSamples: [Sample] {
        func half(_ byte: UInt64) -> UInt64 { byte &* 0x0101_0101_0101_0101 }
        let channel = ChannelID(high: half(1), low: half(1))
        let person = UserID(high: half(2), low: half(2))
        let viewer = Principal(user: person, role: .member, session: SessionID(high: half(3), low: half(3)))
        var settings = UserSettings.initial
        settings.theme = "a"
        var view = ChannelView(
            state: ChannelState(
                channel: ChannelRecord(
                    id: channel, name: "a", type: .public, topic: "", createdBy: person, createdAt: .zero,
                    memberCount: 1, seq: 9), member: nil),
            extra: ChannelExtra(folded: "a", nameEpoch: 0, broadcastRight: nil, retentionDays: nil), counts: nil)
        view.side = ChannelSide(lastMessageAt: Timestamp(milliseconds: 5), people: [person])
        return [
            Sample("changeSettings", ChangeSettings(person, settings, replacing: .initial)),
            Sample("sidebarChannels", GetSidebarChannels([channel], viewer: viewer)),
            Sample(
                "sidebarChannels",
                QueryAnswer.sidebarChannels([view], unreadThreads: [MessageID(channel: channel, seq: 4)])),
            Sample(
                "demoteMemberAndBots",
                DemoteMemberAndBots(
                    channel, person, bots: [UserID(high: half(4), low: half(4))], removes: true, by: viewer)),
        ]
    }
}
