import ChatModel
import ChatService
import ClusterModel
import Presence
import Replication

/// How the router reaches other nodes. All calls come on the host's loop; none of them blocks.
///
/// See `PeerLink` for `mayWait`.
package protocol RouterLinks: Sendable {
    func isConnected(_ node: NodeID) -> Bool
    func send(_ batch: CommandBatch, to node: NodeID)
    /// With `afterFeeds`, the results use the connection of the feeds, and flush the items that wait there.
    func send(_ batch: ResultBatch, to node: NodeID, afterFeeds: Bool)
    func send(_ changes: [InterestChange], to node: NodeID, mayWait: Bool)
    func deliver(_ items: [FeedItem], to node: NodeID, mayWait: Bool)
    /// `completion` runs once, on any thread; `.unavailable` when the node does not answer in time.
    func read(
        _ request: ReadRequest, at node: NodeID, completion: @escaping @Sendable (ReadReply) -> Void)
    /// The same, with nil for no answer.
    func read(_ batch: ReadBatch, at node: NodeID, completion: @escaping @Sendable (ReadBatchReply?) -> Void)
    func groups(ledBy node: NodeID) async -> [GroupStatus]
    /// nil when the node does not answer in time, or is too old to know the question.
    func usage(of node: NodeID) async -> NodeUsage?
    /// The same.
    func integrity(of node: NodeID) async -> [ReplicaIntegrity]?
    /// Whether peers answer `survey` and `clock`.
    var carriesStatus: Bool { get }
    func survey(of node: NodeID) async -> NodeSurvey?
    func clock(of node: NodeID) async -> Timestamp?
    /// What gossip says of a node: alive, suspect, dead; empty when nothing.
    func gossip(about node: NodeID) -> String
    /// The members that another node's gossip believes gone; nil when it does not answer. Completes on any thread.
    func deadMembers(seenBy node: NodeID, completion: @escaping @Sendable (Set<NodeID>?) -> Void)
    /// As `groups(ledBy:)`, with nil for no answer. Completes on any thread.
    func groups(ledBy node: NodeID, completion: @escaping @Sendable ([GroupStatus]?) -> Void)

    /// `completion` runs once, on any thread; nil when the node does not answer in time.
    func search(
        _ batch: SearchBatch, at node: NodeID, completion: @escaping @Sendable (SearchReply?) -> Void)
    /// Completes on any thread; nil when the node does not answer in time.
    func rebuildIndices(at node: NodeID, completion: @escaping @Sendable (RebuildReply?) -> Void)

    /// Whether there is anybody to tell of presence and typing.
    var carriesPresence: Bool { get }
    func send(_ batch: PresenceReportBatch, to node: NodeID, mayWait: Bool)
    func send(_ batch: PresenceWatchBatch, to node: NodeID, mayWait: Bool)
    func send(_ batch: PresenceUpdateBatch, to node: NodeID, mayWait: Bool)
    func send(_ batch: TypingBatch, to node: NodeID, mayWait: Bool)
    /// `completion` runs once, on any thread; nil when the node does not answer in time.
    func ask(
        _ question: PresenceQuestion, at node: NodeID, completion: @escaping @Sendable (PresenceReply?) -> Void)
    /// These three may be called on any thread.
    func send(_ mail: SignalMail, to node: NodeID)
    func ask(_ request: SeatRequest, at node: NodeID, completion: @escaping @Sendable (SeatReply?) -> Void)
    func ask(_ request: StreamRequest, at node: NodeID, completion: @escaping @Sendable (StreamReply?) -> Void)
}

/// Links that carry no presence: nobody is told anything, and nothing is sent on that account.
extension RouterLinks {
    package var carriesPresence: Bool { false }
    package func send(_ batch: PresenceReportBatch, to node: NodeID, mayWait: Bool) {}
    package func send(_ batch: PresenceWatchBatch, to node: NodeID, mayWait: Bool) {}
    package func send(_ batch: PresenceUpdateBatch, to node: NodeID, mayWait: Bool) {}
    package func send(_ batch: TypingBatch, to node: NodeID, mayWait: Bool) {}
    package func send(_ mail: SignalMail, to node: NodeID) {}
    package func ask(_ request: SeatRequest, at node: NodeID, completion: @escaping @Sendable (SeatReply?) -> Void) {
        completion(nil)
    }
    package func ask(_ request: StreamRequest, at node: NodeID, completion: @escaping @Sendable (StreamReply?) -> Void)
    {
        completion(nil)
    }
    package func ask(
        _ question: PresenceQuestion, at node: NodeID, completion: @escaping @Sendable (PresenceReply?) -> Void
    ) { completion(nil) }
}

extension RouterLinks {
    /// Links that carry no operations: nobody is given up and no drain ends.
    package func deadMembers(seenBy node: NodeID, completion: @escaping @Sendable (Set<NodeID>?) -> Void) {
        completion(nil)
    }
    package func groups(ledBy node: NodeID, completion: @escaping @Sendable ([GroupStatus]?) -> Void) {
        completion(nil)
    }
    package func usage(of node: NodeID) async -> NodeUsage? { nil }
    package func integrity(of node: NodeID) async -> [ReplicaIntegrity]? { nil }
    package var carriesStatus: Bool { false }
    package func survey(of node: NodeID) async -> NodeSurvey? { nil }
    package func clock(of node: NodeID) async -> Timestamp? { nil }
}

extension RouterLinks {
    /// Links without batches: the router then sends each read by itself.
    package func read(_ batch: ReadBatch, at node: NodeID, completion: @escaping @Sendable (ReadBatchReply?) -> Void) {
        completion(nil)
    }

    /// Links that search shard by shard, and reach nobody's indices.
    package func search(
        _ batch: SearchBatch, at node: NodeID, completion: @escaping @Sendable (SearchReply?) -> Void
    ) { completion(nil) }
    package func rebuildIndices(at node: NodeID, completion: @escaping @Sendable (RebuildReply?) -> Void) {
        completion(nil)
    }
}
