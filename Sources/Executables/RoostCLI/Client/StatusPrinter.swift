/// Prints the cluster's status for `roost ctl` and `roost node status`. Warnings go to standard error.
struct StatusPrinter {
    enum View { case overview, nodes, shards }

    let report: ClusterReport
    var backup: BackupReport?

    private struct Overview: Encodable {
        let clusterID: String
        let epoch: UInt64
        let healthy: Bool?
        let survives: String?
        let warnings: [ClusterReport.Warning]?
        let nodes: [ClusterReport.Node]
        let shards: ClusterReport.Summary
        let backup: BackupReport?
        enum CodingKeys: String, CodingKey {
            case epoch, healthy, survives, warnings, nodes, shards, backup
            case clusterID = "cluster_id"
        }
    }

    func print(_ view: View, asJSON: Bool) throws {
        switch (view, asJSON) {
        case (.nodes, true): try CtlOptions.print(self.report.nodes)
        case (.nodes, false): Swift.print(self.report.nodeTable.text)
        case (.shards, true): try CtlOptions.print(self.report.shards)
        case (.shards, false): Swift.print(self.report.shardTable.text)
        case (.overview, true):
            try CtlOptions.print(
                Overview(
                    clusterID: self.report.clusterID, epoch: self.report.epoch, healthy: self.report.healthy,
                    survives: self.report.survives,
                    warnings: self.report.warnings, nodes: self.report.nodes, shards: self.report.summary,
                    backup: self.backup))
        case (.overview, false): self.printOverview()
        }
        if self.report.healthy == nil { self.backup?.warnIfFailing() }
        for line in self.report.warningLines { complain(line) }
    }

    private func printOverview() {
        let report: ClusterReport = self.report
        let summary: ClusterReport.Summary = report.summary
        Swift.print(
            """
            cluster \(report.clusterID)  epoch \(report.epoch)\(report.survives.map { "  survives \($0)" } ?? "")

            \(report.nodeTable.text)

            shards \(summary.shards)  under-replicated \(summary.underReplicated)  \
            without leader \(summary.withoutLeader)  misplaced \(summary.misplaced)  \
            led elsewhere \(summary.ledElsewhere)  largest lag \(summary.lagMax)
            """)
        for node in report.nodes {
            if let count = node.missingChunks { Swift.print("missing file chunks on \(node.name): at least \(count)") }
        }
        for line in report.clusterKeyLines { Swift.print(line) }
        if let scrub = report.scrubSummary { Swift.print(scrub) }
        if let backup = self.backup { Swift.print(backup.summary) }
    }
}
