import ArgumentParser
import RoostNode

struct ServeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "serve",
        abstract: "Run a node.",
        discussion: """
            With no options, starts a single-node cluster on 127.0.0.1:8080 with its data in ./roost-data. Every \
            option is also an environment variable (ROOST_PEER_LISTEN) and a configuration file key \
            ("peer-listen"). The command line overrides the environment, which overrides the file.
            """)

    @OptionGroup var options: ServeOptions

    func run() async throws { try await Node.serve(self.options) }
}
