import ArgumentParser
import Deployment
import Foundation
import RoostNode

struct ConfigCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "config", abstract: "Check or print the effective settings.",
        discussion: "Without --data or --config, it includes the packaged service's settings, if that is installed.",
        subcommands: [Check.self, Print.self])

    struct Check: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Check that the settings are valid.",
            discussion: "It prints 'ok' if there is no warning. The exit status is 2 if a node would not start.")
        @OptionGroup var options: ServeOptions

        func run() async throws {
            let ignored: [String] = try ServiceEnvironment.adoptPackage(options: self.options)
            for warning in ignored { Roost.complain(warning) }
            let settings = try ServeSettings.resolve(self.options)
            _ = try Providers.make(settings)
            for warning in settings.warnings { Roost.complain(warning) }
            if !ignored.isEmpty, access(Installation.packagedFile, R_OK) != 0 {
                return print("The settings in \(Installation.packagedFile) were not checked.")
            }
            let count: Int = ignored.count + settings.warnings.count
            print(count == 0 ? "ok" : "The node can start, but correct the warning\(count == 1 ? "" : "s") above.")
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
