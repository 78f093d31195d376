import ArgumentParser
import Foundation
import Logging
import UnixSignals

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

    func run() async throws {
        Allocator.keepLargeBuffers()
        let settings = try ServeSettings.resolve(self.options)
        settings.bootstrapLogging()
        let logger = Logger(label: "roost")
        for warning in settings.warnings {
            logger.warning("Ignoring a setting", metadata: ["reason": "\(warning)"])
        }
        // Trapped before the certificate is read, so that a SIGHUP during start-up is handled afterwards.
        let hangups = await UnixSignalsSequence(trapping: .sighup)
        let node = try await Node.start(settings)
        // A slow name server must not delay the start.
        Task { await LoopbackPeers(settings: settings).warn(logger) }
        let reloader = CertificateReloader(
            files: settings.tls, manager: node.makeCertificateManager(settings), gateway: node.gateway,
            logger: logger)
        let reloads = Task { await reloader.run(on: hangups) }
        defer { reloads.cancel() }
        try await node.runUntilStopped()
    }
}

struct ConfigCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "config", abstract: "Check or print the effective settings.",
        discussion: "Without --data or --config, it includes the packaged service's settings, if that is installed.",
        subcommands: [Check.self, Print.self])

    struct Check: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Check that the settings are valid.")
        @OptionGroup var options: ServeOptions

        func run() async throws {
            for warning in try ServiceEnvironment.adoptPackage(options: self.options) { Roost.complain(warning) }
            let settings = try ServeSettings.resolve(self.options)
            _ = try Providers.make(settings)
            for warning in settings.warnings { Roost.complain(warning) }
            print("ok")
        }
    }

    struct Print: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Print the effective settings, with secrets masked.")
        @OptionGroup var options: ServeOptions
        @Flag(help: "Print as JSON, in the configuration file format.") var json = false

        func run() async throws {
            for warning in try ServiceEnvironment.adoptPackage(options: self.options) { Roost.complain(warning) }
            let settings = try ServeSettings.resolve(self.options)
            for warning in settings.warnings { Roost.complain(warning) }
            let rows = settings.rows
            if self.json {
                // A file names what is set; without a key file the node makes its own.
                let set = rows.filter {
                    !$0.1.isEmpty && ($0.0 != "cluster-key-file" || settings.clusterKeyFile != nil)
                }
                let object = Dictionary(set, uniquingKeysWith: { first, _ in first })
                let data = try JSONSerialization.data(withJSONObject: object, options: [.prettyPrinted, .sortedKeys])
                print(String(decoding: data, as: UTF8.self))
            } else {
                for (name, value) in rows { print("\(name) = \(value)") }
            }
        }
    }
}
