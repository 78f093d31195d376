import ChatMachine
import ChatModel
import ClusterModel

/// What became of a proposed command.
package enum ProposeOutcome: Sendable {
    /// It stands in the log, and this is what it led to.
    indirect case applied(CommandResult)
    /// `.applied(.message)` of a plain message that came in its bytes, without the message.
    case posted(seq: UInt64, at: Timestamp)
    /// Its ticket was used before, and this replica does not know what that led to.
    case repeated
    /// This copy was not applied: the shard takes only tickets of a higher run from its sender.
    case superseded(by: TicketRun)
    /// Nothing was applied and nothing will be: ask this node, if one is known.
    case notLeader(NodeID?)
    /// The replica that had it is gone, or has it no more. Others may have it in their logs.
    case lost
    /// Nothing was applied: the queue is full, or leadership is moving.
    case overloaded
    /// Too large for the log. Nothing was applied.
    case tooLarge
    /// The node's disk is full, and no other node leads the shard yet. Nothing was applied.
    case storageFull
    /// The command needs a damaged part of the shard's file, and no replica is whole. Nothing was applied.
    case damaged
}

/// What became of a read.
package enum ReadOutcome: Sendable {
    case answer(QueryAnswer)
    /// Where the first hits of a search stand, which asked for no more.
    case positions(FoundPositions)
    case notLeader(NodeID?)
    /// Too many reads or searches are waiting. Nothing was read.
    case overloaded
    /// The replica's projection failed; another replica may answer.
    case unavailable
    /// The rows are damaged, and no other replica has them.
    case damaged
}

/// Who hears what became of a read, and where. Once.
package enum ReadCompletion {
    case onLoop((ReadOutcome) -> Void)
    /// Wherever the outcome is known first: a reader's thread for what was read from the disk, else the loop. For who has no
    /// business on the loop: each change of threads is some tens of microseconds of somebody's waiting.
    case anywhere(@Sendable (ReadOutcome) -> Void)

    func callAsFunction(_ outcome: ReadOutcome) {
        switch self {
        case .onLoop(let complete): complete(outcome)
        case .anywhere(let complete): complete(outcome)
        }
    }
}
