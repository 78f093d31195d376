import ArgumentParser

/// `roost backup`: reads an archive. Only `restore-channel` needs a running node.
struct BackupCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup", abstract: "List, verify or restore backups.",
        discussion:
            "On a node's machine, these commands use the node's archive and key. With the Debian package, that needs sudo.",
        subcommands: [
            BackupListCommand.self, BackupVerifyCommand.self, BackupRestoreCommand.self, RestoreChannelCommand.self,
        ])
}
