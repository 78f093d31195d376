import ArgumentParser

struct HealthOption: ParsableArguments {
    @Flag(help: "Exit with 1 unless the cluster is healthy.")
    var check = false
}

struct StatusCommand: CtlSubcommand {
    static let configuration: CommandConfiguration = .ctl(
        "status", "Show the nodes, the shards' health and the backup.",
        details: "If too many nodes are down to sign in, run 'roost node status' on the machine of a running node.",
        example: "--check --token-file status.token")

    @OptionGroup(title: CtlHelp.ownTitle) var health: HealthOption
    @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions

    func run() async throws { try await Self.show(.overview, self.options, check: self.health.check) }

    /// Signing in and the backup's status need shards that may be stopped. The cluster's status does not.
    static func show(_ view: StatusPrinter.View, _ options: CtlOptions, check: Bool = false) async throws {
        let session: CtlSession
        do {
            session = try await options.session()
        } catch ClientFailure.refused(503, let code, _) {
            throw ClientFailure.refused(
                status: 503, code: code,
                detail: """
                    cannot sign in, probably because the node is starting or too many nodes are down. Run \
                    'roost node status' on the machine of a running node: it needs no sign-in
                    """)
        }
        var printer = StatusPrinter(report: try await session.report())
        var faults: [String] = []
        if view == .overview, printer.report.shards.first?.leader != nil {
            do {
                printer.backup = try await session.backupIfSupported()
            } catch let failure as ClientFailure where failure.isPassing {
                complain("warning: the backup's status is unknown: \(failure)")
                faults.append("the backup's status is unknown")
            }
        }
        try printer.print(view, asJSON: options.json)
        faults = printer.report.faults(backup: printer.backup) + faults
        guard check, !faults.isEmpty else { return }
        complain("not healthy: \(faults.joined(separator: "; "))")
        throw ExitCode(1)
    }
}

struct ListNodesCommand: CtlSubcommand {
    static let configuration: CommandConfiguration = .ctl("nodes", "List the nodes.", example: "--json")

    @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions

    func run() async throws { try await StatusCommand.show(.nodes, self.options) }
}

struct ListShardsCommand: CtlSubcommand {
    static let configuration: CommandConfiguration = .ctl(
        "shards", "List each shard's leader, replicas and lag.", example: "--user ada")

    @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions

    func run() async throws { try await StatusCommand.show(.shards, self.options) }
}
