import ArgumentParser

/// `roost ctl`: inspects and operates a running cluster.
///
/// It parses the options of all its commands, so that they can come before the command. A command that declares the
/// same option group receives the parsed values. Every option of a command must therefore be in one of these groups.
struct CtlCommand: CtlSubcommand {
    static let configuration = CommandConfiguration(
        commandName: "ctl", abstract: "Inspect and operate a running cluster.",
        usage: "roost ctl [<options>] [<subcommand>]",
        discussion: """
            Without a command, it shows the status. You can send any command to any node, and put options before or \
            after the command.

            All commands except 'hooks' require an administrator, or a script token whose scope allows them. Run \
            'roost login' first, or authenticate with --token-file, or with --user and either --password-file or the \
            password prompt.

            On a node's machine, it finds the node by itself. With the Debian package, that needs sudo.

            Example:
              roost ctl --server https://chat.example.com --user ada status
            """,
        subcommands: [
            StatusCommand.self, ListNodesCommand.self, ListShardsCommand.self, DrainCommand.self, UndrainCommand.self,
            CanStopCommand.self, RemoveCommand.self, ScrubCommand.self, UpgradeCommand.self, CtlBackupCommand.self,
            SearchCommand.self, KeysCommand.self, TokenCommand.self, HooksCommand.self, ImportCommand.self,
            ExportCommand.self, HoldsCommand.self, CtlHelpCommand.self,
        ])

    @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions
    @OptionGroup(visibility: .hidden) var health: HealthOption
    @OptionGroup(visibility: .hidden) var waiting: WaitOption
    @OptionGroup(visibility: .hidden) var limit: WaitLimitOption
    @OptionGroup(visibility: .hidden) var rotation: RotationOption
    @OptionGroup(visibility: .hidden) var newToken: TokenOptions
    @OptionGroup(visibility: .hidden) var importing: ImportOptions
    @OptionGroup(visibility: .hidden) var exporting: ExportOptions

    func run() async throws { try await StatusCommand.show(.overview, self.options, check: self.health.check) }

    /// ArgumentParser finds no command after `--`, so this moves it to the first argument that needs it.
    static func movingTerminator(in arguments: [String]) -> [String] {
        guard arguments.first == "ctl", let index = arguments.firstIndex(of: "--") else { return arguments }
        var moved: [String] = arguments
        moved.remove(at: index)
        if let dashed = moved[index...].firstIndex(where: { $0.hasPrefix("-") }) { moved.insert("--", at: dashed) }
        return moved
    }
}

/// A command that talks to a cluster. `RoostCommand` checks its options and reports its failures.
protocol CtlSubcommand: AsyncParsableCommand {}
