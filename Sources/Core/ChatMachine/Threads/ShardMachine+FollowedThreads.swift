import ChatModel
import ClusterModel

// The threads that a user follows, for the list of threads and its badge. Leaving a channel ends the follows there.

extension ShardMachine {
    /// In no order. Threads whose first message retention has taken are not among them.
    func followedThreads(in channels: [ChannelID], by viewer: Principal) -> [FollowedThread] {
        channels.flatMap { channel -> [FollowedThread] in
            guard let index = self.channels.index(forKey: channel), self.channels.values[index].isVisible(to: viewer),
                self.channels.values[index].member(viewer.user) != nil
            else { return [] }
            return self.channels.values[index].content.roots(followedBy: viewer.user).compactMap {
                self.followedThread($0, in: index, by: viewer.user)
            }
        }
    }

    private func followedThread(_ seq: UInt64, in index: ChannelPlace, by viewer: UserID) -> FollowedThread? {
        let entry = self.channels.values[index]
        guard let follow = entry.content.follow(viewer, of: seq), follow.isFollowing,
            !self.awaitsFirstReply(follow, of: seq, in: index), let mark = entry.index[seq], let author = mark.author
        else { return nil }
        let root = MessageID(channel: entry.record.id, seq: seq)
        return FollowedThread(
            root: root, activeAt: entry.content.threads[seq]?.lastReplyAt ?? mark.at,
            state: self.threadState(of: FoundMessage(id: root, index: index, mark: mark, author: author), for: viewer))
    }
}
