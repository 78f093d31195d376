import ArgumentParser

struct HooksCommand: CtlSubcommand {
    static let configuration: CommandConfiguration = .ctl(
        "hooks", "List your outgoing webhooks, or follow a delivery log.", arguments: "[<subcommand>]",
        details: "Lists the outgoing webhooks that you manage. You need not be an administrator.",
        example: "--user ben", subcommands: [Tail.self])

    @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions

    func run() async throws {
        let session: CtlSession = try await self.options.session()
        let hooks = try await session.outgoingHooks()
        guard !self.options.json else { return try self.options.print(hooks) }
        var names = ChannelNames()
        for channel in hooks.compactMap(\.channelIDs).joined() { try await names.learn(channel, session) }
        print(OutgoingHookReport.table(of: hooks, names).text)
    }

    struct Tail: CtlSubcommand {
        static let configuration: CommandConfiguration = .ctl(
            "hooks tail", "Follow a webhook's delivery log.", arguments: "<id>", details: "Press Ctrl-C to stop.",
            example: "HOOK_ID --user ben")

        @Argument(help: "The webhook's id, from 'roost ctl hooks'.") var id: String
        @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions

        func run() async throws {
            var tail = HookTail(session: try await self.options.session(), hook: self.id, printsJSON: self.options.json)
            try await tail.run()
        }
    }
}
