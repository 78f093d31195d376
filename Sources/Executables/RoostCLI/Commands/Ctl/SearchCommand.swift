import ArgumentParser

struct SearchCommand: ParsableCommand {
    static let configuration: CommandConfiguration = .ctl(
        "search", "Rebuild the search index.", arguments: "<subcommand>", example: "rebuild",
        subcommands: [Rebuild.self])

    func run() throws { throw CtlHelp.missingSubcommand(of: Self.self) }

    struct Rebuild: CtlSubcommand {
        static let configuration: CommandConfiguration = .ctl(
            "search rebuild", "Rebuild the search index.", details: "Searches return 503 meanwhile.",
            example: "--user ada")

        private struct Response: Codable {
            let nodes: [String]
            let unreached: [String]
        }

        @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions

        func run() async throws {
            let session: CtlSession = try await self.options.session()
            let rebuild: Response = try await session.api.post(
                "/v1/admin/search/rebuild", token: session.token, body: [:])
            guard !self.options.json else { return try self.options.print(rebuild) }
            let report = try await session.report()
            for (ids, state) in [(rebuild.nodes, "rebuilding"), (rebuild.unreached, "not reached")] {
                for id in ids { print("\(report.nodes.first { $0.id == id }?.name ?? id) \(state)") }
            }
        }
    }
}
