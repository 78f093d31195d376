import ClusterModel

/// What a surviving node has of one group.
package struct ReplicaReport: Hashable, Sendable {
    package enum Condition: UInt16, Hashable, Sendable {
        case sound = 1
        /// Its log is whole, so its vote counts, but a part of its history cannot be read.
        case fileDamaged = 2
        /// It may lack entries that it has acknowledged, so its vote counts only in a unanimous election.
        case logDamaged = 3
        /// It votes, but cannot lead until another replica sends it a snapshot.
        case stateLost = 4
        /// It has learned that its group went on without it.
        case removed = 5
    }

    package let shard: ShardID
    package let replica: Replica
    package let lastTerm: Term
    package let lastIndex: LogIndex
    /// The last one in its log, committed or not.
    package let configuration: Configuration
    package let condition: Condition
    /// It leads, and has committed an entry of its term.
    package let isLeading: Bool
    /// The log time of the last command that it has applied.
    package let appliedAt: Timestamp

    package init(
        shard: ShardID, replica: Replica, lastTerm: Term, lastIndex: LogIndex, configuration: Configuration,
        condition: Condition, isLeading: Bool, appliedAt: Timestamp
    ) {
        self.shard = shard
        self.replica = replica
        self.lastTerm = lastTerm
        self.lastIndex = lastIndex
        self.configuration = configuration
        self.condition = condition
        self.isLeading = isLeading
        self.appliedAt = appliedAt
    }

    package var incarnation: GroupIncarnation { self.configuration.incarnation }

    /// Orders logs as an election does.
    fileprivate var progress: (Term, LogIndex) { (self.lastTerm, self.lastIndex) }
}

/// Decides which groups must be forced after nodes were lost for good, and on which replica.
package struct RecoveryPlan: Sendable {
    package enum Verdict: Hashable, Sendable {
        /// The survivors can elect a leader. Forcing the group could only lose entries.
        case hasMajority
        case force(ReplicaReport)
        /// The only replica left. Its group has probably gone on without it, and nobody is left to tell it.
        case outdated(ReplicaReport)
        /// No member of the group is left.
        case noReplica
    }

    private let reports: [ShardID: [ReplicaReport]]
    private let preferred: NodeID?
    private let unsurveyed: Set<NodeID>
    /// The nodes that have reported, also those without a replica.
    package var surveyed: Set<NodeID> = []
    /// When nodes were last marked dead, which moves their replicas elsewhere.
    package var deadAt: [NodeID: Timestamp] = [:]
    /// A planted bug that the simulator must find.
    package var ignoresMajorities = false

    /// - Parameters:
    ///   - preferred: wins among replicas with equal logs.
    ///   - unsurveyed: nodes that run but cannot report. Their voters are taken to be sound.
    package init(_ reports: [ReplicaReport], preferring preferred: NodeID? = nil, unsurveyed: Set<NodeID> = []) {
        self.reports = Dictionary(grouping: reports.filter { $0.lastIndex > .zero }, by: \.shard)
        self.preferred = preferred
        self.unsurveyed = unsurveyed
    }

    /// The newest that any survivor has.
    package func incarnation(of shard: ShardID) -> GroupIncarnation {
        self.reports[shard]?.map(\.incarnation).max() ?? .founding
    }

    /// Whether the group has a majority, and a leader that has committed an entry.
    package func takesWrites(_ shard: ShardID) -> Bool {
        self.verdict(on: shard) == .hasMajority && self.replicas(of: shard).contains(where: \.isLeading)
    }

    package func verdict(on shard: ShardID) -> Verdict {
        let replicas = self.replicas(of: shard)
        if !self.ignoresMajorities, replicas.contains(where: { self.canBeElected($0, among: replicas) }) {
            return .hasMajority
        }
        // A replica that was moved away may not know it, but then a longer log does.
        guard let newest = replicas.max(by: { $0.progress < $1.progress })?.configuration else { return .noReplica }
        let members = replicas.filter { report in
            report.condition != .removed && report.condition != .stateLost && newest.isMember(report.replica.id)
        }
        // A learner may be half copied, so it must not win over a voter merely because that one is damaged.
        let voters = members.filter { newest.isVoter($0.replica.id) }
        let candidates = members.filter { member in
            newest.isVoter(member.replica.id) || voters.allSatisfy { $0.progress <= member.progress }
        }
        guard let best = candidates.max(by: { self.isWorse($0, than: $1, in: newest) }) else { return .noReplica }
        return members.count == 1 && self.seemsOutdated(best) ? .outdated(best) : .force(best)
    }

    /// It has applied nothing since its node was marked dead, or a voter that it names has deleted its replica.
    private func seemsOutdated(_ report: ReplicaReport) -> Bool {
        if let deadAt = self.deadAt[report.replica.node], deadAt > report.appliedAt { return true }
        let holders = self.reports[report.shard]?.filter { $0.condition != .removed }.map(\.replica.node) ?? []
        return report.configuration.voters.contains { self.surveyed.contains($0.node) && !holders.contains($0.node) }
    }

    /// The data of an older incarnation is void.
    private func replicas(of shard: ShardID) -> [ReplicaReport] {
        let incarnation = self.incarnation(of: shard)
        return self.reports[shard]?.filter { $0.incarnation == incarnation } ?? []
    }

    /// Raft's own rule, so it also holds for joint, uncommitted and outdated configurations.
    private func canBeElected(_ candidate: ReplicaReport, among replicas: [ReplicaReport]) -> Bool {
        let configuration = candidate.configuration
        guard candidate.condition != .removed else { return false }
        func ballot(of id: ReplicaID) -> ReplicaReport.Condition? {
            guard let node = configuration.member(id)?.node else { return nil }
            if self.unsurveyed.contains(node) { return .sound }
            // A replica takes a higher id as soon as it is addressed by one.
            return replicas.first {
                $0.replica.node == node && $0.replica.id <= id && $0.progress <= candidate.progress
            }?
            .condition
        }
        // Only a member's state can replace a lost one.
        guard candidate.condition != .stateLost || replicas.contains(where: { $0.condition != .stateLost }) else {
            return false
        }
        // A leader that has removed itself still completes the change, so it need not be a voter.
        guard configuration.isVoter(candidate.replica.id) || candidate.isLeading || !self.unsurveyed.isEmpty else {
            return false
        }
        return configuration.isQuorum { id in ballot(of: id).map { $0 != .logDamaged } ?? false }
            || (configuration.voters + configuration.outgoing).allSatisfy { ballot(of: $0.id) != nil }
    }

    private func isWorse(_ left: ReplicaReport, than right: ReplicaReport, in configuration: Configuration) -> Bool {
        func rank(_ report: ReplicaReport) -> (Int, Term, LogIndex, Int, Int, NodeID) {
            (
                report.condition == .sound ? 1 : 0, report.lastTerm, report.lastIndex,
                report.replica.node == self.preferred ? 1 : 0,
                // A voter also has the shard's files.
                configuration.isVoter(report.replica.id) ? 1 : 0, report.replica.node
            )
        }
        return rank(left) < rank(right)
    }
}

extension ReplicaReport.Condition: ByteCoded {
    package static var wireName: StaticStringName { "replica condition" }
}

extension ReplicaReport: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.replica)
        writer.write(self.lastTerm)
        writer.write(self.lastIndex)
        writer.write(self.configuration)
        writer.write(self.condition)
        writer.write(self.isLeading)
        writer.write(self.appliedAt)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.shard = try reader.read()
        self.replica = try reader.read()
        self.lastTerm = try reader.read()
        self.lastIndex = try reader.read()
        self.configuration = try reader.read()
        self.condition = try reader.read()
        self.isLeading = try reader.read()
        self.appliedAt = try reader.read()
    }
}
