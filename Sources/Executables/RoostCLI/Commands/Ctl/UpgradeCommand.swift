import ArgumentParser

struct UpgradeCommand: ParsableCommand {
    static let configuration: CommandConfiguration = .ctl(
        "upgrade", "Show or activate data versions.", arguments: "<subcommand>", example: "status",
        subcommands: [Status.self, Finalize.self])

    func run() throws { throw CtlHelp.missingSubcommand(of: Self.self) }

    struct Status: CtlSubcommand {
        static let configuration: CommandConfiguration = .ctl(
            "upgrade status", "Show the active and the supported data versions.", example: "--user ada")

        @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions

        func run() async throws { try await UpgradeCommand.show(try await self.options.session(), self.options) }
    }

    struct Finalize: CtlSubcommand {
        static let configuration: CommandConfiguration = .ctl(
            "upgrade finalize", "Activate the newest common data version.",
            details: """
                Run this once every node has the new release. It is irreversible: a release that does not support the \
                new data version can no longer be used.
                """,
            example: "--user ada")

        @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions

        func run() async throws {
            let session: CtlSession = try await self.options.session()
            try await session.api.act("/v1/cluster/upgrade/finalize", token: session.token)
            try await UpgradeCommand.show(session, self.options)
        }
    }

    private static func show(_ session: CtlSession, _ options: CtlOptions) async throws {
        let report = try await session.report()
        if options.json {
            guard let versions = report.versions else {
                throw ClientFailure.malformedAnswer("the cluster status lacks data versions")
            }
            return try options.print(versions)
        }
        print(
            """
            active \(report.versions.map { String($0.active) } ?? "?")  \
            supported by every node \(report.versions?.supported.map { String($0) } ?? "not known yet")

            \(report.nodeTable.text)
            """)
    }
}
