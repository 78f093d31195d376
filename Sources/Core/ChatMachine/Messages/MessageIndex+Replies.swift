import ChatModel
import ClusterModel

// The replies of a thread. Each block knows its own, so a thread needs only the pages that have some of its replies.

extension MessageIndex {
    /// The newest reply of a thread that is no tombstone. Walks over the tombstones behind it.
    package func lastLiveReply(to root: UInt64) -> UInt64? { self.lastReply(to: root) { $0.isLive } }

    /// Whether somebody has a reply in a thread. Looks from the newest, so that erasing a thread from its beginning costs
    /// little for each.
    package func hasReply(to root: UInt64, by author: UserID) -> Bool {
        guard let number = self.authors.number(of: author) else { return false }
        return self.lastReply(to: root) { $0.isLive && $0.author == number } != nil
    }

    /// Whether a thread has a live reply after `seq` by somebody else.
    func hasReply(to root: UInt64, after seq: UInt64, notBy author: UserID) -> Bool {
        let number: UInt32? = self.authors.number(of: author)
        return self.lastReply(to: root, after: seq) { $0.isLive && $0.author != number } != nil
    }

    /// Who has a reply in a thread, but for `known`: the first by their replies.
    package func replier(to root: UInt64, besides known: [UserID]) -> UserID? {
        for seq in self.replies(to: root) {
            guard let word = self.word(seq), word.isLive, let author = self.authors[word.author] else { continue }
            if !known.contains(author) { return author }
        }
        return nil
    }

    /// The first replies of a thread after `seq` and above the floor, deleted ones too, ascending. Its root may have been
    /// trimmed.
    package func replies(to root: UInt64, after seq: UInt64 = 0, limit: Int = .max) -> [UInt64] {
        var found: [UInt64] = []
        for block in self.blocks(withRepliesTo: root, after: seq) where found.count < limit {
            // Without a limit all of these pages are needed, so they are loaded together.
            guard self.require(block) || limit == .max else { break }
            let replies = self.blocks[block].replies.replies(to: UInt32(root)).lazy.map { UInt64($0) }
            found += replies.filter { $0 > seq }
        }
        return found.count > limit ? Array(found.prefix(limit)) : found
    }

    /// As `replies(to:after:limit:)`, but the last ones before `seq`.
    func replies(to root: UInt64, before seq: UInt64, limit: Int) -> [UInt64] {
        var found: [UInt64] = []
        for block in self.blocks(withRepliesTo: root, after: 0).reversed()
        where found.count < limit && (self.firstBlock + UInt64(block)) * self.layout.length + 1 < seq {
            guard self.require(block) else { break }
            found = self.blocks[block].replies.replies(to: UInt32(root)).map { UInt64($0) }.filter { $0 < seq } + found
        }
        return Array(found.suffix(limit))
    }

    private func lastReply(to root: UInt64, after seq: UInt64 = 0, where isWanted: (IndexWord) -> Bool) -> UInt64? {
        for block in self.blocks(withRepliesTo: root, after: seq).reversed() {
            guard self.require(block) else { return nil }
            for reply in self.blocks[block].replies.replies(to: UInt32(root)).reversed() {
                guard UInt64(reply) > seq else { return nil }
                if let word = self.word(UInt64(reply)), isWanted(word) { return UInt64(reply) }
            }
        }
        return nil
    }

    /// Ascending. Takes a step for each block after the root and `seq`.
    private func blocks(withRepliesTo root: UInt64, after seq: UInt64) -> [Int] {
        let passed: UInt64 = max(root, seq, self.floor)
        guard passed < self.head else { return [] }
        return (self.position(passed + 1).block..<self.blocks.count).filter {
            self.blocks[$0].mayHaveReplies(to: UInt32(root))
        }
    }
}
