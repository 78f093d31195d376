import ArgumentParser

extension CommandConfiguration {
    /// The help of a command below `roost ctl`.
    ///
    /// - Parameters:
    ///   - words: the command after `roost ctl`, such as "backup now".
    ///   - example: what follows those words in a typical call.
    static func ctl(
        _ words: String, _ abstract: String, arguments: String? = nil, details: String? = nil, example: String,
        subcommands: [any ParsableCommand.Type] = []
    ) -> CommandConfiguration {
        CommandConfiguration(
            commandName: words.split(separator: " ").last.map(String.init), abstract: abstract,
            usage: "roost ctl \(words) [<options>]" + (arguments.map { " \($0)" } ?? ""),
            discussion: (details.map { "\($0)\n\n" } ?? "") + "Example:\n  roost ctl \(words) \(example)",
            subcommands: subcommands)
    }
}

/// Which option of `roost ctl` belongs to which command, read from the commands' own help.
enum CtlHelp {
    static let ownTitle = "Command options"
    static let commonTitle = "Common options"

    private typealias Entry = (words: String, command: any ParsableCommand.Type)

    /// Ends `roost ctl --help`. Scripts find the options that `ctl` accepts there, each at the start of a line.
    static var index: String {
        let owners: [(option: String, commands: [String])] = self.owners()
        let width: Int = (owners.map(\.option.count).max() ?? 0) + 2
        let lines: [String] = owners.map {
            "  " + $0.option + String(repeating: " ", count: width - $0.option.count)
                + $0.commands.joined(separator: ", ")
        }
        return (["OPTIONS OF SINGLE COMMANDS:"] + lines).joined(separator: "\n")
    }

    /// `CtlCommand` parses the options of all commands, so ArgumentParser accepts each of them with any command.
    static func refuseForeignOptions(in arguments: [String], of parsed: any ParsableCommand.Type) throws {
        let command: any ParsableCommand.Type = parsed == CtlCommand.self ? StatusCommand.self : parsed
        // Released versions accept --wait-seconds with every command.
        let accepted: [String] = self.options(of: command) + ["--wait-seconds"]
        let given: [String] = arguments.prefix { $0 != "--" }.filter { $0.hasPrefix("--") }
            .map { String($0.prefix { $0 != "=" }) }
        guard let foreign = given.first(where: { !accepted.contains($0) }),
            let owner = self.owners().first(where: { $0.option == foreign })
        else { return }
        throw self.error("\(foreign) is valid only with \(self.list(owner.commands)).", seeHelpOf: command)
    }

    /// For a group such as `backup`, which would otherwise print its help and exit with 0.
    static func missingSubcommand(of group: any ParsableCommand.Type) -> ValidationError {
        self.error("Use \(self.choices(below: group)).", seeHelpOf: group)
    }

    /// A better message than ArgumentParser's, or nil. It does not name the choices for a misspelled command, shows the
    /// general help for one, and blames `ctl` itself for a wrong value of any option.
    static func explain(_ failure: any Error, of arguments: [String]) -> String? {
        var rest: ArraySlice<String> = arguments.first == "help" ? arguments.dropFirst() : arguments[...]
        guard rest.popFirst() == "ctl" else { return nil }
        var command: any ParsableCommand.Type = CtlCommand.self
        while let word = rest.popFirst(), !command.configuration.subcommands.isEmpty {
            if word.hasPrefix("-") {
                guard word != "--help", word != "-h", !word.contains("=") else { continue }
                // What follows an unknown option may be its value.
                guard let line = self.allOptionLines.first(where: { $0.hasPrefix("  \(word) ") }) else { return nil }
                if line.hasPrefix("  \(word) <") { _ = rest.popFirst() }
            } else if let next = command.configuration.subcommands.first(where: { $0.configuration.commandName == word }
            ) {
                command = next
            } else {
                return self.unknown(word, below: command).message
            }
        }
        let blamesCtl: Bool = RoostCommand.fullMessage(for: failure).contains("See 'roost ctl --help'")
        guard blamesCtl, command != CtlCommand.self, command != CtlHelpCommand.self else { return nil }
        let message: String = RoostCommand.message(for: failure)
        return self.error(message.hasSuffix(".") ? message : message + ".", seeHelpOf: command).message
    }

    static func command(named words: [String]) throws -> any ParsableCommand.Type {
        guard !words.isEmpty else { return CtlCommand.self }
        let name: String = words.joined(separator: " ")
        guard let entry = self.entries().first(where: { $0.words == name }) else {
            throw self.unknown(name, below: CtlCommand.self)
        }
        return entry.command
    }

    private static func error(_ message: String, seeHelpOf command: any ParsableCommand.Type) -> ValidationError {
        let words: String = command == CtlCommand.self ? "ctl" : "ctl \(self.words(of: command))"
        return ValidationError("\(message) See 'roost \(words) --help'.")
    }

    private static func unknown(_ name: String, below group: any ParsableCommand.Type) -> ValidationError {
        self.error("Unknown command '\(name)'. Use \(self.choices(below: group)).", seeHelpOf: group)
    }

    private static func choices(below group: any ParsableCommand.Type) -> String {
        self.list(
            group.configuration.subcommands.filter { $0.configuration.shouldDisplay }.map { "'\(self.words(of: $0))'" })
    }

    private static func list(_ items: [String]) -> String {
        items.count < 2 ? items.joined() : items.dropLast().joined(separator: ", ") + " or " + items[items.count - 1]
    }

    private static func words(of command: any ParsableCommand.Type) -> String {
        self.entries().first { $0.command == command }?.words ?? ""
    }

    private static func entries(below parent: any ParsableCommand.Type = CtlCommand.self, prefix: String = "")
        -> [Entry]
    {
        parent.configuration.subcommands.flatMap { (command: any ParsableCommand.Type) -> [Entry] in
            let words: String = prefix + (command.configuration.commandName ?? "")
            return [(words, command)] + self.entries(below: command, prefix: words + " ")
        }
    }

    /// The options that are not common to all commands, each with the quoted commands that take it.
    private static func owners() -> [(option: String, commands: [String])] {
        let common: [String] = self.options(of: CtlCommand.self)
        var order: [String] = []
        var commands: [String: [String]] = [:]
        for entry in self.entries() {
            for option in self.options(of: entry.command) where !common.contains(option) {
                if commands[option] == nil { order.append(option) }
                commands[option, default: []].append("'\(entry.words)'")
            }
        }
        return order.map { ($0, commands[$0, default: []]) }
    }

    private static func options(of command: any ParsableCommand.Type) -> [String] {
        self.optionLines(command).map { String($0.dropFirst(2).prefix { $0 != " " }) }
    }

    private static let allOptionLines: [Substring] = CtlHelp.entries().flatMap { CtlHelp.optionLines($0.command) }

    private static func optionLines(_ command: any ParsableCommand.Type) -> [Substring] {
        command.helpMessage(columns: 10_000).split(separator: "\n").filter { $0.hasPrefix("  --") }
    }
}

/// `roost ctl help`. ArgumentParser adds such a command only to the root.
struct CtlHelpCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "help", abstract: "Show a command's help.", shouldDisplay: false)

    @Argument(help: "The command, such as 'backup now'.")
    var command: [String] = []

    func run() throws { throw CleanExit.helpRequest(try CtlHelp.command(named: self.command)) }
}
