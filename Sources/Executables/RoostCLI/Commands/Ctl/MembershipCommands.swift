import ArgumentParser

private let nodeHelp: String = "A node's id, id prefix, name or peer address."

struct DrainCommand: CtlSubcommand {
    static let configuration: CommandConfiguration = .ctl(
        "drain", "Move all shards off a node, then remove and stop it.", arguments: "<node>",
        details: """
            Returns once the drain has begun, or with --wait once the node has been removed. Until then, \
            'roost ctl undrain' cancels it.
            """,
        example: "10.0.0.3:7400 --wait")

    @Argument(help: ArgumentHelp(nodeHelp)) var node: String
    @OptionGroup(title: CtlHelp.ownTitle) var waiting: WaitOption
    @OptionGroup(title: CtlHelp.ownTitle) var limit: WaitLimitOption
    @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions

    func run() async throws {
        try await NodeOperations(self.options).drain(
            self.node, waitSeconds: self.waiting.wait ? self.limit.seconds : nil)
    }
}

struct UndrainCommand: CtlSubcommand {
    static let configuration: CommandConfiguration = .ctl(
        "undrain", "Cancel a drain that has not ended.", arguments: "<node>", example: "10.0.0.3:7400")

    @Argument(help: ArgumentHelp(nodeHelp)) var node: String
    @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions

    func run() async throws { try await NodeOperations(self.options).undrain(self.node) }
}

struct CanStopCommand: CtlSubcommand {
    static let configuration: CommandConfiguration = .ctl(
        "can-stop", "Check whether nodes can be stopped safely.", arguments: "<node> ...",
        details:
            "Exits with 1 if a shard would have no caught-up majority without these nodes, or if the others still lack files.",
        example: "10.0.0.3:7400 10.0.0.6:7400")

    @Argument(help: ArgumentHelp(nodeHelp, valueName: "node")) var nodes: [String]
    @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions

    func run() async throws { try await NodeOperations(self.options).canStop(self.nodes) }
}

struct RemoveCommand: CtlSubcommand {
    static let configuration: CommandConfiguration = .ctl(
        "remove", "Remove a permanently lost node.", arguments: "<node>",
        details: "The node must be unreachable. For a running node, use 'roost ctl drain'.", example: "10.0.0.3:7400")

    @Argument(help: ArgumentHelp(nodeHelp)) var node: String
    @OptionGroup(title: CtlHelp.commonTitle) var options: CtlOptions

    func run() async throws { try await NodeOperations(self.options).remove(self.node) }
}
