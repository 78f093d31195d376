import ArgumentParser

/// `roost backup`: works on an archive alone, without a running node.
struct BackupCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup", abstract: "List, verify or restore backups.",
        discussion: "These commands need only the archive and its key. 'roost serve --backup-to' writes the archive.",
        subcommands: [BackupListCommand.self, BackupVerifyCommand.self, BackupRestoreCommand.self])
}
