extension ClusterReport {
    private static let faultsOfWarnings: [String: String] = [
        "bucket": "the bucket of files is unavailable", "backup_differs": "the nodes differ in archive or backup key",
        "overloaded": "a node is overloaded",
    ]

    /// Why the cluster is not healthy, as docs/admin/monitoring.md defines it. Advice about zones or sizes is no fault.
    func faults(backup: BackupReport?) -> [String] {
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
