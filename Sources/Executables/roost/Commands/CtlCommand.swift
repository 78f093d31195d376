import ArgumentParser
import Foundation

/// `roost ctl`: what an operator asks of a running cluster, and what he does to it.
///
/// One command with words, and not subcommands: options may stand on either side of the words.
struct CtlCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ctl", abstract: "Inspect and operate a running cluster.",
        discussion: """
            status            Show the nodes, a summary of the shards and the backup.
            nodes             List the nodes.
            shards            List each shard's leader, term, replicas, lag and target.
            drain NODE        Move all shards off a node, then remove and stop it.
            remove NODE       Remove a permanently lost node. It must be unreachable.
            scrub             Check all shard files, and repair damaged replicas.
            upgrade status    Show the active and the supported data versions.
            upgrade finalize  Activate the newest common data version. Irreversible.
            backup status     Show the backup's state, last restore point and lag.
            backup now        Write a restore point, and wait until it is archived.
            backup scrub      Reread the archive now, and repair what is damaged.
            backup accept     Go on with an archive that was lost or written by a copy.
            search rebuild    Rebuild the search index. Searches return 503 meanwhile.
            hooks             List the outgoing webhooks that you manage.
            hooks tail ID     Follow a webhook's delivery log. Press Ctrl-C to stop.
            import KIND PATH  Import a 'slack' or 'mattermost' export (ZIP or folder).
            export            Write the history to --out, in Slack's format.

            NODE is a node id, an id prefix, a name or a peer address. You can send any command to any node. All \
            commands except 'hooks' require an administrator. Run 'roost login' first, or authenticate with \
            --token-file, or with --user and either --password-file or the password prompt.
            """)

    enum Verb: String, CaseIterable, ExpressibleByArgument {
        case status, nodes, shards, drain, remove, scrub, upgrade, backup, search, hooks, `import`, export
    }

    @Argument(help: "The command to run.")
    var verb: Verb = .status
    @Argument(help: "A node, the kind of export, or the subcommand of 'upgrade', 'backup', 'search' or 'hooks'.")
    var object: String?
    @Argument(
        help: ArgumentHelp("The webhook id for 'hooks tail', or the export for 'import'.", valueName: "id-or-path"))
    var operand: String?
    @Flag(help: "With 'drain': wait until the node has been removed. With 'scrub': wait for the result.")
    var wait = false
    @Option(
        name: .customLong("wait-seconds"),
        help: ArgumentHelp(
            "With --wait or 'backup now': the maximum time to wait (default: 600, or a week with 'scrub').",
            valueName: "seconds"))
    var waitLimit: Int?
    private var waitSeconds: Int { self.waitLimit ?? (self.verb == .scrub ? 7 * 86_400 : 600) }

    @OptionGroup var options: CtlOptions
    @OptionGroup(title: "Import") var importing: ImportOptions
    @OptionGroup(title: "Export") var exporting: ExportOptions

    func validate() throws {
        guard self.operand == nil || self.verb == .hooks || self.verb == .import else {
            throw ValidationError("'\(self.verb)' takes at most one argument.")
        }
        switch self.verb {
        case .status, .nodes, .shards, .scrub:
            guard self.object == nil else { throw ValidationError("'\(self.verb)' takes no arguments.") }
        case .drain, .remove:
            guard self.object != nil else { throw ValidationError("'\(self.verb)' requires a node.") }
        case .upgrade:
            guard ["status", "finalize"].contains(self.object ?? "") else {
                throw ValidationError("Use 'upgrade status' or 'upgrade finalize'.")
            }
        case .backup:
            guard ["status", "now", "scrub", "accept"].contains(self.object ?? "") else {
                throw ValidationError("Use 'backup status', 'backup now', 'backup scrub' or 'backup accept'.")
            }
        case .search:
            guard self.object == "rebuild" else { throw ValidationError("Use 'search rebuild'.") }
        case .hooks:
            guard self.object == nil || self.object == "tail" && self.operand != nil else {
                throw ValidationError("Use 'hooks' or 'hooks tail ID'.")
            }
        case .import: _ = try self.importCommand()
        case .export: _ = try self.exportCommand()
        }
        guard !self.exporting.isGiven || self.verb == .export else {
            throw ValidationError("--out, --private and --only-user are valid only with 'export'.")
        }
        guard !self.importing.isGiven || self.verb == .import else {
            throw ValidationError("--report, --dry-run, --map, --links and --fetch-files are valid only with 'import'.")
        }
        guard !self.wait || [.drain, .scrub].contains(self.verb) else {
            throw ValidationError("--wait is valid only with 'drain' and 'scrub'.")
        }
    }

    private struct Status: Encodable {
        let clusterID: String
        let epoch: UInt64
        let nodes: [ClusterReport.Node]
        let shards: ClusterReport.Summary
        let backup: BackupReport?
        enum CodingKeys: String, CodingKey {
            case epoch, nodes, shards, backup
            case clusterID = "cluster_id"
        }
    }

    func run() async throws {
        try await reportingFailures {
            guard self.verb != .import else { return try await self.importCommand().run() }
            guard self.verb != .export else { return try await self.exportCommand().run() }
            let session = try await self.options.session()
            switch self.verb {
            case .status: try self.show(try await session.report(), backup: try await session.backupIfSupported())
            case .nodes, .shards: try self.show(try await session.report(), backup: nil)
            case .drain: try await self.drain(session)
            case .remove: try await self.remove(session)
            case .scrub:
                try await ScrubCommand(options: self.options, waitSeconds: self.wait ? self.waitSeconds : nil).run(
                    session)
            case .upgrade: try await self.upgrade(session)
            case .backup: try await self.backup(session)
            case .search: try await self.rebuildSearch(session)
            case .hooks: try await self.showHooks(session)
            case .import, .export: break
            }
        }
    }

    // MARK: Doing

    private func importCommand() throws -> ImportCommand {
        guard let source = self.object.flatMap(ImportCommand.Source.init), let path = self.operand else {
            throw ValidationError("Use 'import slack PATH' or 'import mattermost PATH'.")
        }
        return ImportCommand(source: source, path: path, options: self.importing, ctl: self.options)
    }

    private func exportCommand() throws -> ExportCommand {
        guard self.object == nil, let path = self.exporting.out, !path.isEmpty else {
            throw ValidationError("Use 'export --out FILE.zip'.")
        }
        return ExportCommand(path: path, options: self.exporting, ctl: self.options)
    }

    private func drain(_ session: CtlSession) async throws {
        let node = try await session.report().node(named: self.object ?? "")
        try await session.api.act("/v1/cluster/nodes/\(node.id)/drain", token: session.token)
        guard self.wait else { return try self.say("draining", node) }
        var last = -1
        for _ in 0..<max(1, self.waitSeconds * 2) {
            let report = try await session.report()
            let state = report.nodes.first { $0.id == node.id }?.state ?? "removed"
            if state == "removed" { return try self.say("removed", node) }
            let votes = report.votes(of: node.id)
            if votes != last { complain("(\(votes) shards to move)") }
            last = votes
            try await Task.sleep(for: .milliseconds(500))
        }
        throw ClientFailure.refused(
            status: 504, code: "timeout", detail: "the node is still a voter in \(last) shards; the drain continues")
    }

    private func remove(_ session: CtlSession) async throws {
        let node = try await session.report().node(named: self.object ?? "")
        try await session.api.act("/v1/cluster/nodes/\(node.id)/remove", token: session.token)
        try self.say("removed", node)
    }

    private func upgrade(_ session: CtlSession) async throws {
        if self.object == "finalize" {
            try await session.api.act("/v1/cluster/upgrade/finalize", token: session.token)
        }
        let report = try await session.report()
        if self.options.json {
            guard let versions = report.versions else {
                throw ClientFailure.malformedAnswer("the cluster status lacks data versions")
            }
            return try self.options.print(versions)
        }
        print(
            """
            active \(report.versions.map { String($0.active) } ?? "?")  \
            supported by every node \(report.versions?.supported.map { String($0) } ?? "not known yet")

            \(report.nodeTable.text)
            """)
    }

    private func backup(_ session: CtlSession) async throws {
        var session = session
        let isNow = self.object == "now" || self.object == "accept"
        let backup: BackupReport
        do {
            if let order = self.object, order == "scrub" || order == "accept" { try await session.orderBackup(order) }
            backup = isNow ? try await session.backUpNow(withinSeconds: self.waitSeconds) : try await session.backup()
        } catch ClientFailure.refused(404, _, _) {
            throw ClientFailure.refused(
                status: 404, code: "not_found",
                detail: "this node's release has no backups; upgrade all nodes, then run 'roost ctl upgrade finalize'")
        }
        backup.warnIfFailing()
        guard !self.options.json else { return try self.options.print(backup) }
        print(backup.summary)
        guard !isNow, let id = backup.nodeID else { return }
        let name = try await session.report().nodes.first { $0.id == id }?.name ?? id
        print("writer \(name)" + (backup.archive.map { "  archive \($0)" } ?? ""))
        if let scrub = backup.scrub { print(scrub.summary) }
        if self.object == "scrub" { print("a new scrub begins; 'roost ctl backup status' shows its result") }
    }

    private struct Rebuild: Codable {
        let nodes: [String]
        let unreached: [String]
    }

    private func rebuildSearch(_ session: CtlSession) async throws {
        let rebuild: Rebuild = try await session.api.post("/v1/admin/search/rebuild", token: session.token, body: [:])
        guard !self.options.json else { return try self.options.print(rebuild) }
        let report = try await session.report()
        for (ids, state) in [(rebuild.nodes, "rebuilding"), (rebuild.unreached, "not reached")] {
            for id in ids { print("\(report.nodes.first { $0.id == id }?.name ?? id) \(state)") }
        }
    }

    private func showHooks(_ session: CtlSession) async throws {
        if let hook = self.operand {
            var tail = HookTail(session: session, hook: hook, printsJSON: self.options.json)
            return try await tail.run()
        }
        let hooks = try await session.outgoingHooks()
        guard !self.options.json else { return try self.options.print(hooks) }
        var names = ChannelNames()
        for channel in hooks.compactMap(\.channelIDs).joined() { try await names.learn(channel, session) }
        print(OutgoingHookReport.table(of: hooks, names).text)
    }

    private struct Done: Encodable {
        let node: String
        let state: String
    }

    private func say(_ state: String, _ node: ClusterReport.Node) throws {
        if self.options.json { return try self.options.print(Done(node: node.id, state: state)) }
        print("\(node.name) \(state)")
    }

    // MARK: Showing

    private func show(_ report: ClusterReport, backup: BackupReport?) throws {
        backup?.warnIfFailing()
        for node in report.nodes {
            for warning in node.usage?.warnings(node: node.name) ?? [] { complain("warning: \(warning)") }
        }
        if self.options.json { try self.showJSON(report, backup) } else { self.showTables(report, backup) }
    }

    private func showJSON(_ report: ClusterReport, _ backup: BackupReport?) throws {
        switch self.verb {
        case .nodes: try self.options.print(report.nodes)
        case .shards: try self.options.print(report.shards)
        case .status, .drain, .remove, .scrub, .upgrade, .backup, .search, .hooks, .import, .export:
            try self.options.print(
                Status(
                    clusterID: report.clusterID, epoch: report.epoch, nodes: report.nodes, shards: report.summary,
                    backup: backup))
        }
    }

    private func showTables(_ report: ClusterReport, _ backup: BackupReport?) {
        switch self.verb {
        case .nodes: print(report.nodeTable.text)
        case .shards: print(report.shardTable.text)
        case .status, .drain, .remove, .scrub, .upgrade, .backup, .search, .hooks, .import, .export:
            let summary = report.summary
            print(
                """
                cluster \(report.clusterID)  epoch \(report.epoch)

                \(report.nodeTable.text)

                shards \(summary.shards)  under-replicated \(summary.underReplicated)  \
                without leader \(summary.withoutLeader)  misplaced \(summary.misplaced)  \
                led elsewhere \(summary.ledElsewhere)  largest lag \(summary.lagMax)
                """)
            if let scrub = report.scrubSummary { print(scrub) }
            if let backup { print(backup.summary) }
            for warning in report.integrityWarnings { complain("warning: \(warning)") }
            let degraded = report.shardsWithDeadVoter
            if degraded > 0 {
                complain("warning: \(degraded) of \(summary.shards) shards have a voter on a node that is down")
            }
        }
    }
}
