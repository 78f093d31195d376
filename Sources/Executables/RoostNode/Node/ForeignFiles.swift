import Foundation
import SystemPackage

/// Entries of the data directory that this process may not use, usually because a command that ran as root left them.
package struct ForeignFiles {
    private struct Entry {
        /// Relative to the data directory.
        let path: String
        let owner: uid_t
        let isRequired: Bool
    }

    private static let namedMax = 3
    private static let writtenSuffixes = [".wal", ".sqlite", ".sqlite-wal", ".sqlite-shm"]

    private let directory: String
    private var entries: [Entry] = []

    /// Examines the upper levels first, because `files` may hold millions of chunks.
    package init(in directory: String, examinedMax: Int) {
        self.directory = directory
        var folders: ArraySlice<String> = [""]
        var examined = 0
        while examined < examinedMax, let folder = folders.popFirst() {
            // A running node may have deleted the folder. One that is unreadable was found in its parent.
            guard let stream = opendir("\(directory)/\(folder)") else { continue }
            defer { closedir(stream) }
            while examined < examinedMax, let next = readdir(stream) {
                let name = withUnsafeBytes(of: &next.pointee.d_name) {
                    String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
                }
                // The volume's own folder, and data that the operator has set aside.
                if [".", "..", "lost+found"].contains(name) || name.hasPrefix("before-restore.") { continue }
                examined += 1
                if self.examine(folder + name) { folders.append("\(folder)\(name)/") }
            }
        }
        self.entries.sort { ($0.isRequired ? 0 : 1, $0.path) < ($1.isRequired ? 0 : 1, $1.path) }
    }

    /// - Returns: whether the path is a usable folder of the node.
    private mutating func examine(_ path: String) -> Bool {
        // A running node may have deleted it.
        guard let status = try? FilePath("\(self.directory)/\(path)").stat() else { return false }
        let parts = path.split(separator: "/")
        let isFolder = status.type == .directory && ["wal", "shards", "files"].contains(parts[0])
        let isWritten =
            ["lock", "wal/lock"].contains(path)
            || parts.count == 2 && ["wal", "shards"].contains(parts[0])
                && Self.writtenSuffixes.contains(where: path.hasSuffix)
        let rights = isFolder ? R_OK | W_OK | X_OK : isWritten ? R_OK | W_OK : R_OK
        guard access("\(self.directory)/\(path)", rights) != 0, errno == EACCES else { return isFolder }
        let isRequired = isWritten || isFolder && parts.count == 1 || ["identity", "runs"].contains(path)
        self.entries.append(Entry(path: path, owner: status.userID.rawValue, isRequired: isRequired))
        return false
    }

    /// Whether the node cannot run until this is corrected.
    package var stopsNode: Bool { self.entries.first?.isRequired == true }

    /// nil if all entries are usable.
    package var reason: String? {
        guard !self.entries.isEmpty else { return nil }
        let named = self.entries.prefix(Self.namedMax).map { entry in
            let owner = getpwuid(entry.owner).map { String(cString: $0.pointee.pw_name) } ?? "\(entry.owner)"
            return "\(self.directory)/\(entry.path) (owner \(owner))"
        }
        let rest = self.entries.count > Self.namedMax ? " and \(self.entries.count - Self.namedMax) more" : ""
        return "The user \(ServiceEnvironment.userName) has no permission for \(named.joined(separator: ", "))\(rest)."
    }

    package var advice: String {
        let isPlain = self.directory.allSatisfy { $0.isLetter || $0.isNumber || "/._-".contains($0) }
        // The slash follows a symbolic link.
        let path = isPlain ? "\(self.directory)/" : "'\(self.directory.replacing("'", with: #"'\''"#))/'"
        guard self.entries.contains(where: { $0.owner != geteuid() }) else { return "Run: sudo chmod -R u+rwX \(path)" }
        // A container's user may have no name.
        let user = getpwuid(geteuid()) == nil ? "\(geteuid())" : "\(ServiceEnvironment.userName):"
        return "Run: sudo chown -R \(user) \(path)"
    }
}
