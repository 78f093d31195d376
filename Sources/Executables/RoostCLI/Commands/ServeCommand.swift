import ArgumentParser
import RoostNode

/// `roost serve`. A command around the options would be one more level of groups, and in a debug build ArgumentParser
/// takes four times as long for each level. The tests start thousands of nodes.
extension ServeOptions: AsyncParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "serve",
        abstract: "Run a node.",
        discussion: """
            With no options, starts a single-node cluster on 127.0.0.1:8080 with its data in ./roost-data. Every \
            option is also an environment variable (ROOST_PEER_LISTEN) and a configuration file key \
            ("peer-listen"). The command line overrides the environment, which overrides the file.
            """)

    package func run() async throws { try await Node.serve(self) }
}
