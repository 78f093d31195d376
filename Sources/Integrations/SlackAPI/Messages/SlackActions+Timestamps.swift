import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import UseCases

// Finds the message that a `ts` names. Neither form needs an index of its own.

extension SlackActions {
    private static let candidatesPerQuery: UInt64 = 64

    /// The message may be deleted.
    func find(_ stamp: SlackTimestamp, in channel: ChannelID) async throws -> MessageView? {
        if self.encoder.directory.registry.isUnderFifthVersion(stamp.millisecond),
            let view = try await self.find(byTime: stamp, in: channel)
        {
            return view
        }
        // Also for a recent time: a node that lagged behind the upgrade may have handed out this form.
        return try await self.find(bySeq: stamp, in: channel)
    }

    /// A few messages before and after `time`, with replies.
    func messages(near time: Timestamp, in channel: ChannelID) async throws -> [MessageView] {
        let query = GetHistoryPage(channel, viewer: self.actor, .newest, at: time, hidesReplies: false, limit: 6)
        return try await self.actions.answer(query).messages
    }

    func find(byTime stamp: SlackTimestamp, in channel: ChannelID) async throws -> MessageView? {
        func isNamed(_ view: MessageView) -> Bool { SlackTimestamp(view.createdAt, of: view.id) == stamp }
        let near = try await self.messages(near: stamp.millisecond, in: channel)
        if let view = near.first(where: isNamed) { return view }
        // Many events can share a millisecond, and a clock that was set back misleads the search by time.
        guard let anchor = near.first?.id.seq else { return nil }
        let step = SlackTimestamp.tagCount
        let block = max(anchor / step, Self.candidatesPerQuery / 2) - Self.candidatesPerQuery / 2
        let first = block * step + stamp.seqRemainder(in: channel)
        return try await self.candidates(from: first, step: step, in: channel).messages.first(where: isNamed)
    }

    /// One query covers a channel of up to 64 million events.
    private func find(bySeq stamp: SlackTimestamp, in channel: ChannelID) async throws -> MessageView? {
        let step = SlackTimestamp.fractionCount
        var first = stamp.fraction
        while true {
            let (views, head) = try await self.candidates(from: first, step: step, in: channel)
            if let view = views.first(where: { $0.createdAt.unixSeconds == stamp.seconds }) { return view }
            first += Self.candidatesPerQuery * step
            guard first <= head else { return nil }
        }
    }

    private func candidates(from first: UInt64, step: UInt64, in channel: ChannelID) async throws
        -> (messages: [MessageView], head: UInt64)
    {
        let seqs = (0..<Self.candidatesPerQuery).map { first + $0 * step }.filter { $0 > 0 }
        return try await self.actions.answer(GetMessages(channel, seqs: seqs, viewer: self.actor))
    }
}
