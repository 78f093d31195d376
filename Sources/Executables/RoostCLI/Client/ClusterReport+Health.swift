extension ClusterReport {
    private static let faultsOfWarnings: [String: String] = [
        "bucket": "the bucket of files is unavailable", "backup_differs": "the nodes differ in archive or backup key",
    ]

    /// Why the cluster is not healthy.
    func faults(backup: BackupReport?) -> [String] {
        guard self.healthy != nil else { return self.faultsOfOlderRelease(backup: backup) }
        return (self.warnings ?? []).filter { $0.severity == "fault" }.compactMap(\.summary)
    }

    var warningLines: [String] {
        (self.warnings ?? []).map(\.line) + (self.healthy == nil ? self.integrityWarnings.map { "warning: \($0)" } : [])
    }

    /// A node of 0.9.0 or earlier does not judge the cluster's health.
    private func faultsOfOlderRelease(backup: BackupReport?) -> [String] {
        var faults: [String] = []
        for node in self.nodes where node.state != "removed" {
            if node.state != "active" {
                faults.append("\(node.name) is \(node.state)")
            } else if node.gossip == "left" {
                faults.append("\(node.name) has been stopped")
            } else if node.gossip != "alive" {
                faults.append("\(node.name) is \(node.gossip ?? "not reachable")")
            }
            if node.disk?.state == "full" { faults.append("the disk of \(node.name) is full") }
        }
        let summary: Summary = self.summary
        let counts: [(String, Int)] = [
            ("under-replicated", summary.underReplicated), ("without leader", summary.withoutLeader),
            ("damaged", summary.damaged),
        ]
        faults += counts.filter { $0.1 > 0 }.map { "shards \($0.0): \($0.1)" }
        if backup?.state == "failing" { faults.append("the backup is failing") }
        faults += (self.warnings ?? []).compactMap { Self.faultsOfWarnings[$0.code] }
        return faults
    }
}
