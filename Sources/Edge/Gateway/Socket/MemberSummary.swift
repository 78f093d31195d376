import ChatModel
import ClusterModel
import Fanout

/// Replaces other people's joins and leaves of a large channel with one frame, for one reader who asked for that. Pure.
///
/// The reader's cursor passes those events without a write. The frame goes out before the channel's next other event, at the
/// end of a resume, or at the socket's next heartbeat.
struct MemberSummary {
    private let threshold: Int
    /// The members as of the reader's cursor, or as of `countedTo` while the cursor is before that.
    private(set) var count: Int
    private let countedTo: UInt64
    /// Events were skipped since the last frame.
    var isOwed = false

    init(threshold: Int, count: Int, at seq: UInt64) {
        self.threshold = threshold
        self.count = count
        self.countedTo = seq
    }

    /// People see at once what they did themselves, and what concerns them.
    func skips(_ event: PreparedEvent, for user: UserID) -> Bool {
        event.memberChange != 0 && self.count > self.threshold && event.author != user && event.joiner != user
            && event.leaver != user
    }

    /// A client knows that it has caught up when it reaches the `seq` that it was told at its entrance.
    func endsCatchUp(_ event: PreparedEvent) -> Bool { event.seq == self.countedTo }

    /// Call it for every event that the cursor passes.
    mutating func pass(_ event: PreparedEvent) {
        if event.seq > self.countedTo { self.count += event.memberChange }
    }

    /// Skips all events after `cursor` of a run of other people's joins and leaves, which add up to `change`.
    ///
    /// - Returns: false, with nothing changed, if they must be taken one by one.
    mutating func skipRun(after cursor: UInt64, change: Int) -> Bool {
        guard cursor >= self.countedTo, min(self.count, self.count + change) > self.threshold else { return false }
        self.count += change
        self.isOwed = true
        return true
    }
}
