import ChatModel
import ClusterModel

/// Compares a shard's source with its other replicas, to find one that hangs, lags or has lost its leader. Pure.
struct SourceProgress {
    /// The source has more than two seconds to reach what another replica had.
    static let behindRoundsMax = 3

    /// What the source has reported last. Nil until it responds.
    private(set) var applied: NoticePosition?
    private var ahead: (node: NodeID, applied: NoticePosition)?
    private var behindRounds = 0

    init(applied: NoticePosition? = nil) { self.applied = applied }

    var isBehind: Bool { self.ahead != nil }

    mutating func sourceReached(_ position: NoticePosition) {
        self.applied = position
        if let ahead = self.ahead, position >= ahead.applied { self.ahead = nil }
    }

    mutating func replicaReached(_ position: NoticePosition, on node: NodeID) {
        guard self.ahead == nil, self.applied.map({ $0 < position }) ?? true else { return }
        self.ahead = (node, position)
        self.behindRounds = 0
    }

    /// - Returns: The replica that should replace the source, if any.
    mutating func endRound() -> (node: NodeID, applied: NoticePosition)? {
        self.behindRounds += 1
        return self.behindRounds >= Self.behindRoundsMax ? self.ahead.take() : nil
    }
}
