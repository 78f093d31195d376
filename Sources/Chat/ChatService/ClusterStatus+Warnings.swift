import ClusterModel
import Placement

extension ClusterStatus {
    /// Something that an operator should act on.
    package struct Warning: Sendable, Hashable {
        package enum Code: String, Sendable, CaseIterable {
            case shardsUnavailable = "shards_unavailable"
            case nodesDown = "nodes_down"
            case overloaded
            case clock
            case disk
            case bucket
            case backupDiffers = "backup_differs"
            case zoneMissing = "zone_missing"
            case oneZone = "one_zone"
            case twoZones = "two_zones"
            case zoneUnbalanced = "zone_unbalanced"
            case zoneViolations = "zone_violations"
            case tooFewShards = "too_few_shards"
            case shardTooLarge = "shard_too_large"
        }

        package let code: Code
        package let message: String

        fileprivate init(_ code: Code, _ message: String) {
            self.code = code
            self.message = message
        }
    }

    /// With the default number of shards, the fullest of so many nodes has about 1.2 times the mean of replicas.
    private static let evenNodesMax: Int = 12
    private static let shardBytesMax: UInt64 = 20_000_000_000

    package var warnings: [Warning] {
        let faults: [Warning] = self.availabilityWarnings + self.nodes.flatMap(\.warnings) + self.storageWarnings
        return faults + self.nodes.compactMap(\.overloadWarning) + self.zoneWarnings + self.sizeWarnings
    }

    private var storageWarnings: [Warning] {
        var warnings: [Warning] = self.nodeNames(by: \.bucketFailure).map { failure, names in
            Warning(.bucket, "the bucket of files is unavailable on \(names) (\(failure)); run 'roost doctor' there")
        }
        let backups: [String] = self.nodeNames(by: \.backup).map { "\($0.names): \($0.value)" }
        if backups.count > 1 {
            let message: String = """
                the nodes differ in archive or backup key, and any of them can become the writer \
                (\(backups.joined(separator: "; ")))
                """
            warnings.append(Warning(.backupDiffers, message))
        }
        return warnings
    }

    /// The nodes that report each value, except the empty one.
    private func nodeNames(by value: (NodeStorage) -> String) -> [(value: String, names: String)] {
        var names: [String: [String]] = [:]
        for node in self.nodes {
            guard let found = node.storage.map(value), !found.isEmpty else { continue }
            names[found, default: []].append(node.record.name)
        }
        return names.sorted { $0.key < $1.key }.map { (value: $0.key, names: $0.value.joined(separator: ", ")) }
    }

    private var availabilityWarnings: [Warning] {
        let unavailable: [Shard] = self.shards.filter { !$0.isAvailable }
        guard !unavailable.isEmpty else { return self.absenceWarnings }
        let stopped: [ShardID] = unavailable.map(\.id)
        // No shard starts without the directory.
        let causes: [Shard] = stopped.contains(.directory) ? unavailable.filter { $0.id == .directory } : unavailable
        // A recovery could recreate such a shard empty.
        let advice: String =
            causes.allSatisfy { $0.isDamagedWithAllNodesUp }
            ? "See \"A shard is damaged\" in the runbook."
            : "Start the nodes that are down. If they are lost, see \"Recover from a lost majority\" in the runbook."
        let message: String = """
            \(stopped.count) of \(self.shards.count) shards \(stopped.count == 1 ? "is" : "are") unavailable \
            (\(stopped.listed)). \(advice)
            """
        return [Warning(.shardsUnavailable, message)]
    }

    /// A replacement at a new address does not take a lost node's place, so the operator has to remove that node.
    private var absenceWarnings: [Warning] {
        let down: [NodeRecord] = self.nodes.filter { $0.gossip == "dead" && $0.record.state == .active }.map(\.record)
        guard !down.isEmpty else { return [] }
        let message: String = """
            \(down.map(\.name).joined(separator: ", ")) \(down.count == 1 ? "is" : "are") down. Start each node \
            again, or run 'roost ctl remove' for one that is permanently lost.
            """
        return [Warning(.nodesDown, message)]
    }

    private var zoneWarnings: [Warning] {
        let holders: [NodeRecord] = self.nodes.map(\.record).filter { $0.state == .active || $0.state == .dead }
        let unlabelled: [String] = holders.filter { $0.zone == nil }.map(\.name)
        guard unlabelled.count < holders.count else { return [] }
        let layout = ZoneLayout(holders.map(\.zone))
        var warnings: [Warning] = []
        if !unlabelled.isEmpty {
            warnings.append(Warning(.zoneMissing, "some nodes have no zone: \(unlabelled.joined(separator: ", "))"))
        } else if layout.sizes.count == 1, holders.count > 1 {
            warnings.append(Warning(.oneZone, "all nodes are in one zone; surviving the loss of a zone takes three"))
        } else if layout.sizes.count == 2 {
            warnings.append(Warning(.twoZones, "the cluster has two zones; surviving the loss of a zone takes three"))
        }
        warnings += self.balanceWarnings(among: holders.filter { $0.state == .active })
        let zones: [NodeID: Zone] = self.zones
        let violations: Int = self.shards.count { layout.isViolated(byVotersIn: $0.voters.map { zones[$0.node] }) }
        guard violations > 0 else { return warnings }
        let verb: String = violations == 1 ? "has" : "have"
        let message: String = "\(violations) of \(self.shards.count) shards \(verb) too many voters in one zone"
        return warnings + [Warning(.zoneViolations, message)]
    }

    /// Spread comes before balance, so the nodes of a small zone hold more.
    private func balanceWarnings(among active: [NodeRecord]) -> [Warning] {
        let shares: [Double] = ZoneLayout(active.map(\.zone)).sharesOfShards()
        guard let least = shares.min(), let most = shares.max(), most > 1.5 * least,
            let node = zip(active, shares).first(where: { $0.1 == most })?.0
        else { return [] }
        let place: String = node.zone.map { "each node in zone \($0)" } ?? node.name
        let message: String = """
            the zones differ in size: \(place) holds \(Int(most * 100))% of the shards, and other nodes \
            \(Int(least * 100))%
            """
        return [Warning(.zoneUnbalanced, message)]
    }

    private var sizeWarnings: [Warning] {
        let active: Int = self.nodes.count { $0.record.state == .active }
        let shardCount: Int = self.shards.count { $0.id != .directory }
        var warnings: [Warning] = []
        if active > max(Self.evenNodesMax, Self.evenNodesMax * shardCount / ShardMap.defaultShardCount) {
            let message: String = """
                \(shardCount) shards spread unevenly over \(active) nodes, so further nodes add little capacity
                """
            warnings.append(Warning(.tooFewShards, message))
        }
        let large: [ShardID] = self.shards.filter { $0.bytes ?? 0 > Self.shardBytesMax }.map(\.id)
        guard !large.isEmpty else { return warnings }
        return warnings + [Warning(.shardTooLarge, "moves and repairs are slow above 20 GB: \(large.listed)")]
    }
}

extension ClusterStatus.Shard {
    fileprivate var isDamagedWithAllNodesUp: Bool {
        // Only a node that answers says whether its file has checksums.
        self.replicas.contains { $0.damage != nil } && self.replicas.allSatisfy { $0.hasChecksums != nil }
    }
}

extension ClusterStatus.Node {
    fileprivate var overloadWarning: ClusterStatus.Warning? {
        guard let routes = self.overload else { return nil }
        let cause = routes.isEmpty ? "" : " Its busiest routes in the last ten seconds: \(routes)."
        return .init(
            .overloaded, "\(self.record.name) is overloaded.\(cause) See \"Everything is slow\" in the runbook.")
    }

    fileprivate var warnings: [ClusterStatus.Warning] {
        let name: String = self.record.name
        let reserve: DiskStatus.Reserve? = self.usage?.disk?.reserve
        let remedy: String =
            reserve == .held ? "run 'roost node release-reserve' on its machine" : "free space on its volume"
        let disk: String? =
            switch self.usage?.condition {
            case .full?: "the disk of \(name) is full; \(remedy)"
            case .low?: "the disk of \(name) is almost full"
            case .slow?: "the disk of \(name) is slow"
            case .ok?, nil: nil
            }
        let released: String? = reserve == .released ? "\(name) has no disk reserve until it has more free space" : nil
        let slow: String? =
            self.slowShards.isEmpty ? nil : "\(name) has a slow file for \(self.slowShards.listed); check its disk"
        let disks: [ClusterStatus.Warning] = [disk, released, slow].compactMap { $0 }.map { .init(.disk, $0) }
        guard let offset = self.clockOffset, offset.magnitude > ClockComparison.toleranceMilliseconds else {
            return disks
        }
        return disks + [.init(.clock, "the clock of \(name) is \(ClockComparison.describe(offset)); check its NTP")]
    }
}
