import ArgumentParser
import RoostNode

/// `--data` of a command that acts on a node's data directory.
struct NodeDataOption: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "The node's data directory (default: ROOST_DATA, ./roost-data, or that of the packaged service).",
            valueName: "dir"))
    var data: String?

    /// Finds the directory as `roost doctor` does, and becomes its owner.
    func enter() throws -> String {
        let options = try ServeOptions.parse(self.data.map { ["--data=\($0)"] } ?? [])
        for warning in try ServiceEnvironment.adoptPackage(options: options) { Roost.complain(warning) }
        let path = try self.data ?? ServiceEnvironment.dataDirectory(options)
        try DataDirectory.actAsOwner(of: path)
        return path
    }
}
