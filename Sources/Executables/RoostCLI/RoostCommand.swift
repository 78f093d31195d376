import ArgumentParser
import FileInspection
import Foundation

/// The one program. `roost serve` is a node; the rest talks to one, or prepares one.
@main
struct Roost: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "roost",
        abstract: "Team chat on one node or a cluster.",
        discussion: """
            Start a node with 'roost serve' and chat with 'roost chat'. Start more nodes with '--seeds' to form a \
            cluster that shares the load and stores every message on three nodes.
            """,
        version: RoostVersion.line,
        subcommands: [
            ServeCommand.self, NodeCommand.self, KeyCommand.self, CtlCommand.self, BackupCommand.self, ChatCommand.self,
            LoginCommand.self, LogoutCommand.self, ConfigCommand.self, DoctorCommand.self, VersionCommand.self,
        ])

    /// `roost preview` is for nodes alone: it gives up its rights while the process has no thread but this one.
    @MainActor
    static func main() async {
        if let source = PreviewProgram.Source(CommandLine.arguments) { PreviewProgram.run(source) }
        // SIGHUP must not end a node, even before `ServeCommand` has installed its handler.
        if CommandLine.arguments.dropFirst().first == "serve" { signal(SIGHUP, SIG_IGN) }
        await Self.runCommand()
    }

    /// Exit status: 0 done, 1 failed, 2 asked for something that does not exist or makes no sense.
    private static func runCommand() async {
        do {
            var command = try Self.parseAsRoot()
            if var asynchronous = command as? any AsyncParsableCommand {
                try await asynchronous.run()
            } else {
                try command.run()
            }
        } catch let error as UsageError {
            Self.complain(error.description)
            Foundation.exit(2)
        } catch let error as ValidationError {
            // Thrown after parsing, when ArgumentParser would add the usage of the root command.
            Self.complain(error.message)
            Foundation.exit(2)
        } catch {
            let status = Self.exitCode(for: error)
            let message = Self.fullMessage(for: error)
            if status == .success {
                print(message)
                Foundation.exit(0)
            }
            if !message.isEmpty { FileHandle.standardError.write(Data((message + "\n").utf8)) }
            Foundation.exit(status == .validationFailure ? 2 : status.rawValue == 2 ? 2 : 1)
        }
    }

    static func complain(_ message: String) {
        FileHandle.standardError.write(Data("roost: \(message)\n".utf8))
    }
}

/// A setting that makes no sense: exit status 2, with words that name the option.
struct UsageError: Error, CustomStringConvertible {
    let description: String

    /// Messages quote the value, and end up in logs and reports. So a password in a URL, or a key that was given in place
    /// of its file's path, is masked.
    init(_ description: String) {
        self.description =
            Self.namingVariable(in: description)
            .replacing(/:\/\/[^\s'\/@:]{0,256}:\S{1,256}@/, with: "://***@")
            .replacing(/roost-key-v1:[A-Za-z0-9_\-]{16,}/, with: "roost-key-v1:***")
    }

    /// Messages begin with an option. If its value came from the environment, the operator knows it by the variable.
    private static func namingVariable(in message: String) -> String {
        guard let match = message.prefixMatch(of: /--([a-z0-9\-]+)/), let name = SettingName(rawValue: String(match.1)),
            ProcessInfo.processInfo.environment[name.variable] != nil,
            !CommandLine.arguments.contains(where: { $0 == match.0 || $0.hasPrefix("\(match.0)=") })
        else { return message }
        return "\(name.variable) (\(match.0))\(message[match.range.upperBound...])"
    }
}
