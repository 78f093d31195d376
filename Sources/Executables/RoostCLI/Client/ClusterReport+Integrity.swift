// What the status says about damage, checksums and scrubs.

import ChatMachine
import ChatService

extension ClusterReport {
    struct ScrubOutcome: Codable, Sendable {
        let at: String
        let result: String
    }

    /// One line for `ctl status`; nil for a release without scrubs.
    var scrubSummary: String? {
        guard self.shards.contains(where: { $0.scrubPending != nil }) else { return nil }
        let done: [ScrubOutcome] = self.shards.compactMap(\.scrub)
        let unchecked: Int = self.shards.flatMap(\.replicas).count { $0.checksums == false && $0.damage == nil }
        let migrating: Int = self.shards.flatMap(\.replicas).count { $0.indexMigrating == true }
        let behind: Int = self.shards.flatMap(\.replicas).count { $0.indexBehind == true }
        let parts: [String?] = [
            "scrubbed \(done.count) of \(self.shards.count)", done.map(\.at).min().map { "oldest \($0)" },
            "pending \(self.shards.count { $0.scrubPending == true })", "damaged \(self.summary.damaged)",
            unchecked > 0 ? "files without checksums \(unchecked)" : nil,
            migrating > 0 ? "search indexes migrating \(migrating)" : nil,
            behind > 0 ? "search indexes behind \(behind)" : nil,
        ]
        return parts.compactMap { $0 }.joined(separator: "  ")
    }

    var integrityWarnings: [String] {
        guard self.healthy == nil else {
            let names = (DamageState.allCases.map(\.warning) + [.scrubConflict]).map(\.rawValue)
            return (self.warnings ?? []).filter { names.contains($0.name ?? "") }.map(\.message)
        }
        // An older node names no remedy.
        return self.shards.flatMap { shard -> [ClusterWarning] in
            let damage = shard.replicas.compactMap { replica in
                replica.damage.map {
                    ClusterWarning(
                        .damageUnknown, "shard \(shard.id) is damaged on \(self.name(of: replica.nodeID)): \($0)")
                }
            }
            guard damage.isEmpty, shard.scrub?.result == "conflict" else { return damage }
            return [ClusterWarning(.scrubConflict, "shard \(shard.id) had a conflict in its last scrub")]
        }.map(\.message)
    }

    /// Why the shard's scrub cannot end as things stand.
    func obstacle(to shard: Shard) -> String? {
        let voters: [Replica] = shard.replicas.filter { $0.role == "voter" }
        if let silent = voters.first(where: { $0.checksums == nil }) {
            return "\(self.name(of: silent.nodeID)) does not respond"
        }
        if voters.allSatisfy({ $0.damage != nil }) {
            let isRepairing = voters.contains { voter in
                let state =
                    DamageState(rawValue: voter.damageState ?? "") ?? DamageState(olderReport: voter.damage ?? "")
                return state == .repairing || state == .waitingForArchive
            }
            return isRepairing ? nil : "no replica is whole"
        }
        return shard.leader == nil ? "it has no leader" : nil
    }

    private func name(of node: String) -> String { self.nodes.first { $0.id == node }?.name ?? node }
}
