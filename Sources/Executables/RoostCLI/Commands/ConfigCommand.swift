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
            let warnings = settings.warnings + [settings.backup.folder.flatMap(Self.warning)].compactMap(\.self)
            for warning in warnings { Roost.complain(warning) }
            if !ignored.isEmpty, access(Installation.packagedFile, R_OK) != 0 {
                return print("The settings in \(Installation.packagedFile) were not checked.")
            }
            let count: Int = ignored.count + warnings.count
            print(count == 0 ? "ok" : "The node can start, but correct the warning\(count == 1 ? "" : "s") above.")
        }

        /// A node would create a mistyped folder, or that of an unmounted disk, on its own disk.
        private static func warning(aboutArchive folder: String) -> String? {
            let directory = NearestDirectory(to: folder)
            if directory.isExact { return directory.whyNotWritable.map { "--backup-to: \($0)" } }
            let advice =
                folder.contains(":/") ? "mount the share, and give its local path" : "create it, or mount its disk"
            return "--backup-to: the folder \(folder) does not exist; \(advice)"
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
