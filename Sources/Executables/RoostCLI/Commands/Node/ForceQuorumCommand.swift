import ArgumentParser
import RoostNode

struct ForceQuorumCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "force-quorum",
        abstract: "Make this node the only voter of groups that have lost their majority.",
        discussion: """
            Prefer 'roost node recover', which handles all survivors at once. Use this command if a survivor does not \
            support that one, or with --damaged or --give-up-history.

            Turn the lost machines off first: if they are only cut off, the cluster splits in two. Then run this on a \
            running survivor's machine. It skips groups whose sound voters still make a majority, replicas that were \
            removed, and groups with a better replica on another node. It exits with 1 if it resumed nothing. Writes \
            that only the lost nodes had are lost. Afterwards, remove those nodes with 'roost ctl remove'.

            With --damaged, the command instead resumes groups whose only voter is this node and whose log has \
            lost acknowledged entries. Each continues from what is left on disk, and is empty if nothing is.

            With --give-up-history, it instead drops the history that no replica of a shard can read, and keeps the \
            rest of that shard. It never empties a shard.
            """)

    @OptionGroup var directory: NodeDataOption
    @Option(
        help: ArgumentHelp("The shards to recover: 'all', or numbers and ranges such as 0,3,17-20.", valueName: "list"))
    var shards: [String]
    @Flag(help: "Confirm that acknowledged messages may be lost.")
    var acceptDataLoss = false
    @Flag(help: "Resume only damaged groups that have no other voter. A shard whose file is unusable starts empty.")
    var damaged = false
    @Flag(help: "Only drop the history that no replica can read.")
    var giveUpHistory: Bool = false
    @Flag(help: "Also force a last replica that its group has probably left behind. It may lack days of messages.")
    var acceptOutdated = false

    func run() async throws {
        let list = ListOption.join(self.shards) ?? ""
        guard let shards = ShardList(list) else {
            throw UsageError("--shards: '\(list)' is not 'all' or a list such as 0,3,17-20")
        }
        guard self.acceptDataLoss else {
            throw UsageError("--accept-data-loss is required: acknowledged messages may be lost")
        }
        if self.damaged, self.giveUpHistory {
            throw UsageError("--give-up-history cannot be combined with --damaged, which may empty a shard")
        }
        try await RecoveryRequest(dataDirectory: self.directory.enter()).submit(self.action(on: shards))
    }

    private func action(on shards: ShardList) -> RecoveryRequest.Action {
        if self.giveUpHistory { return .giveUpHistory(shards) }
        return self.damaged ? .acceptLoss(shards) : .forceQuorum(shards, acceptsOutdated: self.acceptOutdated)
    }
}
