import ChatMachine
import ClusterModel

extension ClusterStatus.Shard {
    /// The state that decides the remedy: the most hopeful of its replicas'. Nil if none is damaged.
    package var damageState: DamageState? {
        let states = self.replicas.compactMap(\.damageState)
        guard !states.isEmpty else { return nil }
        let others = self.voters.filter { $0.damage == nil }
        // A voter that is down may be intact, or lost.
        guard others.isEmpty else { return others.contains(where: \.isAlive) ? .repairByPeer : .unknown }
        return DamageState.allCases.first(where: states.contains)
    }
}

extension ClusterStatus {
    func damageWarnings(of shard: Shard) -> [Warning] {
        guard let state = shard.damageState else {
            guard shard.scrub.last?.result == .conflict else { return [] }
            let summary =
                shard.scrub.isPending
                ? "had a conflict in its last scrub, and is being scrubbed again" : "has replicas that do not agree"
            return [Warning(.scrubConflict, "shard \(shard.id.rawValue) \(summary)")]
        }
        return shard.replicas.compactMap { replica in
            let name = self.nodes.first { $0.record.id == replica.node }?.record.name ?? "\(replica.node)"
            return replica.damage.map {
                Warning(state.warning, "shard \(shard.id.rawValue) is damaged on \(name): \($0)")
            }
        }
    }
}

extension DamageState {
    package var warning: WarningKind {
        switch self {
        case .repairByPeer: .damageRepairByPeer
        case .repairing: .damageRepairing
        case .waitingForArchive: .damageWaitingForArchive
        case .stoppedAtLostHistory: .damageStoppedAtLostHistory
        case .lostHistory: .damageLostHistory
        case .lostLogEntries: .damageLostLogEntries
        case .refusedFile: .damageRefusedFile
        case .lostState: .damageLostState
        case .unknown: .damageUnknown
        }
    }
}
