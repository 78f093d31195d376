import Foundation

/// A temporary folder for a verification. It holds decrypted data, so only its owner can open it.
enum ScratchFolder {
    static let parent = ProcessInfo.processInfo.environment["TMPDIR"].flatMap { $0.isEmpty ? nil : $0 } ?? "/var/tmp"
    private static let prefix = "roost-verify-"

    /// Removes the folder after a failure too, and first removes those of processes that were killed.
    static func with<Value>(_ body: (String) async throws -> Value) async throws -> Value {
        let parent = Self.parent
        let path = "\(parent)/\(Self.prefix)\(UUID().uuidString)"
        // The lock gets its name only when it is held, so nobody takes a new folder for an abandoned one.
        let lock = mkdir(path, 0o700) == 0 ? open(path + "/lock.new", O_RDWR | O_CREAT | O_CLOEXEC, 0o600) : -1
        guard lock >= 0, flock(lock, LOCK_EX) == 0, rename(path + "/lock.new", path + "/lock") == 0 else {
            throw RestoreFailure.folder(
                "cannot create a temporary folder in \(parent): \(String(cString: strerror(errno))); set TMPDIR")
        }
        defer { close(lock) }
        let value: Value
        do {
            try Self.removeAbandoned(in: parent, besides: path)
            value = try await body(path)
        } catch {
            try FileManager.default.removeItem(atPath: path)
            throw error
        }
        try FileManager.default.removeItem(atPath: path)
        return value
    }

    private static func removeAbandoned(in parent: String, besides own: String) throws {
        guard access(parent, R_OK) == 0 else { return }
        for name in try FileManager.default.contentsOfDirectory(atPath: parent) where name.hasPrefix(Self.prefix) {
            let path = "\(parent)/\(name)"
            var status = stat()
            guard path != own, lstat(path, &status) == 0, status.st_mode & S_IFMT == S_IFDIR,
                status.st_uid == geteuid()
            else { continue }
            let lock = open(path + "/lock", O_RDWR | O_NOFOLLOW | O_CLOEXEC)
            guard lock >= 0 else { continue }
            defer { close(lock) }
            // Its owner may have finished and removed it since it was opened.
            guard flock(lock, LOCK_EX | LOCK_NB) == 0, access(path, F_OK) == 0 else { continue }
            try FileManager.default.removeItem(atPath: path)
        }
    }
}
