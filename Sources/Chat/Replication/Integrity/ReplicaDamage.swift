import ChatMachine
import ChatModel
import ClusterModel
import Projections

/// What is wrong with a replica's file, and what has been tried.
///
/// The machine in memory is still right, so the replica goes on applying entries until another file takes this one's place.
/// It stops only at an entry that needs a page of history which the file cannot give.
struct ReplicaDamage: Sendable {
    enum LocalRepair: Equatable, Sendable {
        /// Not before this time of the loop's clock.
        case due(UInt64)
        case running
        /// Only a whole replica or a backup can help.
        case failed
    }

    var note: DamageNote
    var localRepair: LocalRepair = .due(0)
    /// Set once the file refuses writes: the channels whose rows it lacks since.
    var staleChannels: Set<ChannelID>?

    var isWritable: Bool { self.staleChannels == nil }

    /// Whether the file's answer would be current.
    func mayAnswer(_ request: HistoryRequest) -> Bool {
        guard let stale = self.staleChannels else { return true }
        switch request {
        case .messages(let channel, _, _, _), .scatteredMessages(let channel, _, _), .message(let channel, _, _),
            .events(let channel, _, _, _), .views(let channel, _, _):
            return !stale.contains(channel)
        case .thread(let message, _, _, _), .edits(let message, _): return !stale.contains(message.channel)
        case .lostThread(let root, _, _, _): return !stale.contains(root.id.channel)
        case .heldEvents, .items, .search: return false
        }
    }
}

extension Command {
    /// The message that it changes or replies to.
    var earlierMessage: MessageID? { (self as? any MessageCommand)?.message ?? self.post?.content.thread }
}

extension [HistoryGap] {
    /// Whether the command's result may depend on a lost event whose author, thread or time is unknown.
    func concern(_ command: any Command, in machine: ShardMachine) -> Bool {
        let message: MessageID? = command.earlierMessage
        return self.contains { gap in
            guard !gap.isExact else { return false }
            guard let message else { return command is TimersDue && machine.erasesHistory(of: gap.channel) }
            return gap.channel == message.channel && gap.seqs.contains(message.seq)
        }
    }

    /// For the status and the log.
    var summary: String {
        let named: String = self.prefix(10).map(\.description).joined(separator: ", ")
        return "cannot read " + named + (self.count > 10 ? ", and \(self.count - 10) more ranges" : "")
    }
}
