import Deployment
import Foundation
import SystemPackage

/// Gives `roost doctor` and `roost config` the variables and the user of the node, so that they see what the node sees.
package enum ServiceEnvironment {
    private static let packagedFile = Installation.packagedFile
    /// As in cluster/roost.service.
    private static let packagedDefaults = [
        "ROOST_DATA": "/var/lib/roost", "ROOST_CLUSTER_KEY_FILE": "/etc/roost/cluster.key",
        "ROOST_WORKSPACE_MARKER": "/var/lib/roost-machine/workspace",
    ]
    private static let fileBytesMax = 1 << 20

    /// Variables that are set already keep their values.
    ///
    /// - Returns: the file that was read, if any, and a warning for each of its lines that has no effect.
    package static func adopt(file: String?, options: ServeOptions) throws -> (file: String?, warnings: [String]) {
        var warnings: [String] = []
        let file = file ?? (Self.meansPackagedService(options) ? Self.packagedFile : nil)
        if let file {
            let defaults = file == Self.packagedFile ? Self.packagedDefaults : [:]
            let variables = try Self.read(file, warnings: &warnings)
            for (name, value) in defaults.merging(variables, uniquingKeysWith: { $1 }) {
                setenv(name, value, 0)
            }
        }
        try Self.becomeOwner(of: Self.dataDirectory(options))
        return (file, warnings)
    }

    /// Adopts the packaged service if the options name no other node. Unlike `adopt`, it also works without sudo.
    ///
    /// - Returns: what to tell the operator.
    package static func adoptPackage(options: ServeOptions) throws -> [String] {
        guard Self.meansPackagedService(options) else { return [] }
        guard access(Self.packagedFile, R_OK) == 0 else {
            return ["ignoring \(Self.packagedFile), which this user cannot read; use sudo to include it"]
        }
        return try Self.adopt(file: Self.packagedFile, options: options).warnings
    }

    /// The variables that `adopt` would leave, for a client command. It keeps its own user and environment.
    package static func variables() throws(UsageError) -> [String: String] {
        let own: [String: String] = ProcessInfo.processInfo.environment
        guard Self.meansPackagedService(isNamed: false) else { return own }
        guard access(Self.packagedFile, R_OK) == 0 else {
            throw UsageError("this user cannot read \(Self.packagedFile); run the command with sudo")
        }
        // `roost config check` reports those.
        var warnings: [String] = []
        let fromFile: [String: String] = try Self.read(Self.packagedFile, warnings: &warnings)
        return Self.packagedDefaults.merging(fromFile) { $1 }.merging(own) { $1 }
    }

    /// How the node that `adopt` finds was installed. Call it first, because `adopt` changes the environment.
    package static func installation(file: String?, options: ServeOptions) -> Installation {
        guard let file else { return Self.meansPackagedService(options) ? .packaged : Self.ownInstallation(options) }
        return file == Self.packagedFile ? .packaged : Installation(.environment, file: file)
    }

    static func ownInstallation(_ options: ServeOptions) -> Installation {
        let environment: [String: String] = ProcessInfo.processInfo.environment
        let file: String? = options.node.config ?? environment["ROOST_CONFIG"]
        return .detect(environment: environment, configurationFile: file.map { URL(fileURLWithPath: $0).path })
    }

    /// The data directory alone, which is needed even if other settings are invalid.
    package static func dataDirectory(_ options: ServeOptions) throws -> String {
        try SettingsSource(options)[.data, options.node.data] ?? ServeSettings().dataDirectory
    }

    /// Whether this is the default data directory of the packaged service, and the package is installed.
    package static func isPackaged(dataDirectory: String) -> Bool {
        FilePath(dataDirectory).lexicallyNormalized().string == Self.packagedDefaults["ROOST_DATA"]
            && access(Self.packagedFile, F_OK) == 0
    }

    /// The user of this process, which after `adopt` is the node's.
    package static var userName: String {
        getpwuid(geteuid()).map { String(cString: $0.pointee.pw_name) } ?? "\(geteuid())"
    }

    private static func meansPackagedService(_ options: ServeOptions) -> Bool {
        Self.meansPackagedService(isNamed: options.node.data != nil || options.node.config != nil)
    }

    private static func meansPackagedService(isNamed: Bool) -> Bool {
        let isNamed =
            isNamed || ["ROOST_DATA", "ROOST_CONFIG"].contains { ProcessInfo.processInfo.environment[$0] != nil }
        guard !isNamed, access(ServeSettings().dataDirectory, F_OK) != 0 else { return false }
        return access(Self.packagedFile, F_OK) == 0 || errno == EACCES
    }

    /// Reads lines of NAME=VALUE. A value may be quoted, and a line that ends in a backslash continues.
    private static func read(_ path: String, warnings: inout [String]) throws(UsageError) -> [String: String] {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            let advice = errno == EACCES ? "; run the command with sudo" : ""
            throw UsageError("--env-file: cannot read \(path): \(String(cString: strerror(errno)))\(advice)")
        }
        let data: Data
        do {
            let file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
            data = try file.read(upToCount: Self.fileBytesMax + 1) ?? Data()
        } catch {
            throw UsageError("--env-file: cannot read \(path): \(error.localizedDescription)")
        }
        guard data.count <= Self.fileBytesMax, let text = String(data: data, encoding: .utf8) else {
            throw UsageError("--env-file: \(path) is not UTF-8 text of at most 1 MiB")
        }
        var variables: [String: String] = [:]
        var statement = ""
        for (index, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
            let line = line.trimmingCharacters(in: .whitespaces)
            if statement.isEmpty, line.hasPrefix("#") || line.hasPrefix(";") { continue }
            statement += line
            if line.reversed().prefix(while: { $0 == "\\" }).count % 2 == 1 {
                statement.removeLast()
                continue
            }
            defer { statement = "" }
            if statement.isEmpty { continue }
            let name = statement.prefix { $0 != "=" }.trimmingCharacters(in: .whitespaces)
            guard let equals = statement.firstIndex(of: "="), name.wholeMatch(of: /[A-Za-z_][A-Za-z0-9_]*/) != nil
            else {
                // The line is not quoted, because it may hold a password.
                warnings.append("Line \(index + 1) of \(path) has no effect: \(Self.fault(ofName: name))")
                continue
            }
            let value = statement[statement.index(after: equals)...].trimmingCharacters(in: .whitespaces)
            variables[name] = Self.unquoted(value)
        }
        return variables
    }

    private static func fault(ofName name: String) -> String {
        if name.hasPrefix("export ") { return "systemd does not accept 'export'" }
        let word = String(name.drop { $0 == "-" }.prefix { !$0.isWhitespace })
        return SettingName(rawValue: word).map { "write it as \($0.variable)=VALUE" } ?? "it is not NAME=VALUE"
    }

    private static func unquoted(_ value: String) -> String {
        func isQuoted(by quote: Character) -> Bool { value.count >= 2 && value.first == quote && value.last == quote }
        if isQuoted(by: "'") { return String(value.dropFirst().dropLast()) }
        if isQuoted(by: "\"") { return String(value.dropFirst().dropLast()).replacing(/\\(["\\`$])/) { $0.1 } }
        return value.replacing(/\\(.)/) { $0.1 }
    }

    /// Root can read everything, and would miss a key that the node's user cannot read.
    package static func becomeOwner(of dataDirectory: String) throws(UsageError) {
        // `DataCheck` reports a directory that cannot be examined.
        guard geteuid() == 0, let status = try? FilePath(dataDirectory).stat(), status.userID.rawValue != 0 else {
            return
        }
        let user = getpwuid(status.userID.rawValue)?.pointee
        let group = user?.pw_gid ?? status.groupID.rawValue
        let hasGroups = user.map { initgroups($0.pw_name, group) } ?? setgroups(0, nil)
        guard hasGroups == 0, setgid(group) == 0, setuid(status.userID.rawValue) == 0 else {
            throw UsageError(
                "--data: cannot switch to the owner of \(dataDirectory): \(String(cString: strerror(errno)))")
        }
    }
}
