import ChatMachine
import ChatModel
import ClusterModel

extension ValueGenerator {
    private static let viewer = UserID(high: 0x0202_0202_0202_0202, low: 0x0202_0202_0202_0202)

    static var surface: Surface { Surface(key: .init(.form, 5), bot: Self.viewer, revision: 7, json: Array("{}".utf8)) }

    static var blocksEdit: EditMessage {
        let channel = ChannelID(high: 0x0101_0101_0101_0101, low: 0x0101_0101_0101_0101)
        let session = SessionID(high: 0x0303_0303_0303_0303, low: 0x0303_0303_0303_0303)
        let content = MessageContent(text: "a", clientID: nil, thread: nil, blocks: "[]")
        return EditMessage(
            MessageID(channel: channel, seq: 4), text: "a", mentions: [], broadcast: nil,
            MessageSnapshot(content: content, editedAt: nil, version: 0),
            by: Principal(user: Self.viewer, role: .member, session: session))
    }

    /// Messages with blocks, and what bots show to one user.
    static var surfaceSamples: [Sample] {
        [
            Sample("replaceMessage", ReplaceMessage(Self.blocksEdit)),
            Sample("putSurface", PutSurface(Self.viewer, Self.surface, lifeSeconds: 60, replacing: 6)),
            Sample("announceSurface", AnnounceSurface(Self.viewer, frame: Array("{}".utf8))),
            Sample("surface", GetSurface(Self.viewer, Self.surface.key)),
            Sample("surface", QueryAnswer.surface(Self.surface)),
            Sample("surfaceChanged", UserNotice.surfaceChanged(frame: Array("{}".utf8))),
        ]
    }
}
