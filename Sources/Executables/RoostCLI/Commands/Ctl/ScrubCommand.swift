import ArgumentParser

/// `roost ctl scrub`: has every shard's replicas read their files and compare them.
struct ScrubCommand: CtlSubcommand {
    static let configuration: CommandConfiguration = .ctl(
        "scrub", "Check all shard files, and repair damaged replicas.",
        details: """
            Returns once the scrub is requested; 'roost ctl status' shows the result. With --wait, it prints the \
            result, and exits with 1 if a fault remains or a shard could not be checked.
            """,
        example: "--wait")

    private struct Summary: Encodable {
        let ok: Int
        let repaired: Int
        let conflict: Int
        let pending: Int
    }

    @OptionGroup(title: CtlHelp.ownTitle) var waiting: WaitOption
    @OptionGroup(title: CtlHelp.ownTitle) var limit: WaitLimitOption
    @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions

    func run() async throws {
        var session: CtlSession = try await self.options.session()
        try await session.api.act("/v1/cluster/scrub", token: session.token)
        var report: ClusterReport = try await session.report()
        guard self.waiting.wait else {
            guard !self.options.json else { return try self.options.print(Self.summary(of: report)) }
            return print("scrubbing \(report.shards.count) shards; 'roost ctl status' shows the result")
        }
        let deadline: ContinuousClock.Instant = .now + .seconds(self.limit.waitSeconds ?? 7 * 86_400)
        var (told, stuckSince): (Int, ContinuousClock.Instant?) = (0, nil)
        while true {
            // `finish` fails for a shard without a leader, so wait briefly for its election.
            let pending: [ClusterReport.Shard] = report.shards.filter {
                $0.scrubPending == true || ($0.leader == nil && report.obstacle(to: $0) != nil)
            }
            // A node may be restarting, and a repair passes through states that look stuck.
            stuckSince = pending.allSatisfy { report.obstacle(to: $0) != nil } ? stuckSince ?? .now : nil
            let isStuck: Bool = stuckSince.map { .now - $0 > .seconds(15) } ?? false
            guard !pending.isEmpty, !isStuck, .now < deadline else { break }
            if pending.count != told, !self.options.json {
                complain("(\(pending.count) \(pending.count == 1 ? "shard" : "shards") to scrub)")
            }
            told = pending.count
            try await Task.sleep(for: .milliseconds(500))
            report = try await session.getRenewing("/v1/cluster")
        }
        try self.finish(report)
    }

    private func finish(_ report: ClusterReport) throws {
        let summary: Summary = Self.summary(of: report)
        if self.options.json {
            try self.options.print(summary)
        } else {
            print(
                "ok \(summary.ok)  repaired \(summary.repaired)  conflict \(summary.conflict)  pending \(summary.pending)"
            )
        }
        var faults: [String] = report.integrityWarnings
        for shard in report.shards where shard.scrubPending == true || shard.scrub == nil || shard.leader == nil {
            faults.append(
                "shard \(shard.id) is not checked yet: \(report.obstacle(to: shard) ?? "its scrub continues")")
        }
        guard !faults.isEmpty else { return }
        for fault in faults { complain(fault) }
        throw ExitCode.failure
    }

    private static func summary(of report: ClusterReport) -> Summary {
        let results: [String] = report.shards.map { $0.scrubPending == true ? "" : $0.scrub?.result ?? "" }
        return Summary(
            ok: results.count { $0 == "ok" }, repaired: results.count { $0 == "repaired" },
            conflict: results.count { $0 == "conflict" }, pending: results.count { $0.isEmpty })
    }
}
