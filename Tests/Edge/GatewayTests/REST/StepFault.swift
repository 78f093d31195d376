import ClusterModel

/// A failure at one step of a request.
struct StepFault: Sendable {
    enum Kind: Sendable, CaseIterable {
        /// From this command or read on, its shard is unavailable.
        case stoppedShard
        /// The command is applied, and its outcome is unknown.
        case lostResult
        /// The command is not applied, and its outcome is unknown.
        case lostCommand
    }

    private let kind: Kind
    private var stepsLeft: Int
    private var shard: ShardID?

    init(_ kind: Kind, afterSteps count: Int) {
        self.kind = kind
        self.stepsLeft = count
    }

    var hasStruck: Bool { self.shard != nil }

    /// - Returns: how this step fails, or nil if it succeeds.
    mutating func step(in shard: ShardID, isCommand: Bool) -> Kind? {
        guard isCommand || self.kind == .stoppedShard else { return nil }
        guard !self.hasStruck else { return self.kind == .stoppedShard && shard == self.shard ? self.kind : nil }
        self.stepsLeft -= 1
        guard self.stepsLeft < 0 else { return nil }
        self.shard = shard
        return self.kind
    }
}
