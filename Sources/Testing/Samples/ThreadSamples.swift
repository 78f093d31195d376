import ChatMachine
import ChatModel
import ClusterModel

// What the lists across channels are asked with and answered by. All bytes of an id are alike, so the golden table can be read.

extension ValueGenerator {
    static var threadSamples: [Sample] {
        func half(_ byte: UInt64) -> UInt64 { byte &* 0x0101_0101_0101_0101 }
        let channel = ChannelID(high: half(1), low: half(1))
        let viewer = Principal(
            user: UserID(high: half(2), low: half(2)), role: .member, session: SessionID(high: half(3), low: half(3)))
        let thread = FollowedThread(
            root: MessageID(channel: channel, seq: 4), activeAt: Timestamp(milliseconds: 5),
            state: ThreadState(isFollowing: true, readSeq: 6, unread: 7))
        let view = ChannelView(
            state: ChannelState(
                channel: ChannelRecord(
                    id: channel, name: "a", type: .public, topic: "", createdBy: viewer.user, createdAt: .zero,
                    memberCount: 1, seq: 9), member: nil),
            extra: ChannelExtra(folded: "a", nameEpoch: 0, broadcastRight: nil, retentionDays: nil), counts: nil)
        return [
            Sample("ownChannels", GetOwnChannels([channel], viewer: viewer)),
            Sample(
                "followedThreads",
                ListThreads([channel], viewer: viewer, isUnreadOnly: true, before: thread.place, limit: 8)),
            Sample("messages", GetMessages(channel, seqs: [4, 300], viewer: viewer)),
            Sample(
                "historyPage",
                GetHistoryPage(
                    channel, viewer: viewer, .newest, at: Timestamp(milliseconds: 5), hidesReplies: true, limit: 8)),
            Sample("followedThreads", QueryAnswer.followedThreads([thread], unread: 1)),
            Sample("ownChannels", QueryAnswer.ownChannels([view], unreadThreads: [thread.root])),
        ]
    }
}
