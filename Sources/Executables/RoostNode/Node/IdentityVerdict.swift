import ClusterModel
import PeerTransport

/// Decides from peers' responses whether this process may go on as the node that its data directory names.
///
/// Every peer has proved the cluster key, so one that knows a later state of this node is believed at once. A twin may
/// be only a dead connection of the previous process, so that refusal must last or be confirmed by a probe.
struct IdentityVerdict {
    enum Input {
        case accepted(by: NodeID)
        case refused(by: NodeID, HandshakeRefusal, at: ContinuousClock.Instant)
        /// A peer remembers a state of this node that its run history lacks.
        case outdated
        /// A probe found another process with this node's id.
        case metTwin(IdentityRefusal)
    }

    /// Why the process must end.
    enum End: Equatable {
        case refused(IdentityRefusal)
        /// An operator has drained this node, and it holds no data any more.
        case drained
    }

    /// Longer than TCP takes to give up a connection to a dead machine, so that a node can move to a new address.
    static let twinTimeout = Duration.seconds(25)

    private var twinSince: [NodeID: ContinuousClock.Instant] = [:]
    private var isSpoken = false
    /// A node that was removed before this process began is refused, whether it was drained or not.
    private var wasAccepted = false

    /// - Parameter isLeaving: Whether this node knows that it is draining.
    /// - Returns: Why the process must end, once.
    mutating func step(_ input: Input, isLeaving: Bool = false) -> End? {
        guard let end = self.judge(input, isLeaving), !self.isSpoken else { return nil }
        self.isSpoken = true
        return end
    }

    private mutating func judge(_ input: Input, _ isLeaving: Bool) -> End? {
        switch input {
        case .accepted(let node):
            self.twinSince[node] = nil
            self.wasAccepted = true
            return nil
        case .metTwin(let refusal):
            return .refused(refusal)
        case .outdated, .refused(_, .staleBoot, _):
            return .refused(.outdated)
        case .refused(_, .removed, _):
            return isLeaving && self.wasAccepted ? .drained : .refused(.removed)
        case .refused(let node, .twin, let now):
            let since = self.twinSince[node] ?? now
            self.twinSince[node] = since
            return now - since >= Self.twinTimeout ? .refused(.twin(at: nil)) : nil
        case .refused(_, .malformed, _), .refused(_, .version, _), .refused(_, .clusterMismatch, _),
            .refused(_, .duplicateNode, _), .refused(_, .notReady, _), .refused(_, .wrongNode, _):
            return nil
        }
    }
}
