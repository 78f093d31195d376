import ArgumentParser
import Foundation
import Membership
import NIOCore
import RoostNode
import SystemPackage

/// The session that `roost login` saves for the other commands.
///
/// A refresh token works once, and using an old one ends the session. So commands take turns, and each reads the file again.
struct SessionFile: Sendable {
    private struct Content: Codable {
        let servers: [String]
        let refreshToken: String
        /// The absolute path of the `--ca-file` of `roost login`.
        let caFile: String?
        /// Whether `roost login` found the server on this machine.
        let isLocal: Bool?
        /// The idempotency key of a refresh that got no response.
        var refreshKey: String?

        enum CodingKeys: String, CodingKey {
            case servers
            case refreshToken = "refresh_token"
            case caFile = "ca_file"
            case isLocal = "local"
            case refreshKey = "refresh_key"
        }
    }

    let path: String

    /// - Parameter path: nil for the file in the user's configuration folder.
    init(_ path: String?) {
        let environment = ProcessInfo.processInfo.environment.filter { !$0.value.isEmpty }
        let folder = environment["XDG_CONFIG_HOME"] ?? (environment["HOME"] ?? NSHomeDirectory()) + "/.config"
        self.path = path ?? folder + "/roost/session.json"
    }

    var exists: Bool { FileManager.default.fileExists(atPath: self.path) }

    /// A client for the servers that the user named, or else for those of the session.
    func client(servers given: [String]) async throws -> APIClient {
        APIClient(servers: ServerOption.isNamed(given) ? try ServerOption.parse(given) : try await self.servers())
    }

    func servers() async throws -> [ServerURL] {
        let saved = try self.read()
        guard saved.isLocal == true else { return try ServerOption.parse(saved.servers) }
        try self.trust(saved.caFile)
        guard let local = try await LocalServer.find() else {
            let servers: [ServerURL] = try ServerOption.parse(saved.servers)
            // The name came from a certificate. In DNS it may be another machine's.
            guard servers.allSatisfy({ (try? SocketAddress(ipAddress: $0.host, port: 0)) != nil }) else {
                throw ClientFailure.file(
                    path: self.path,
                    reason: "the session is for this machine's node, whose settings were not found; "
                        + "run the command as you ran 'roost login', or run 'roost login --server URL'")
            }
            return servers
        }
        guard saved.servers == [local.description] else {
            let own = saved.servers.joined(separator: ", ")
            throw ClientFailure.file(
                path: self.path,
                reason: "the session is for \(own), but the node is at \(local); run 'roost login' again")
        }
        return [local]
    }

    /// Runs `signIn` only once it is clear that its session can be saved.
    func start(
        at servers: [ServerURL], caFile: String?, signIn: () async throws -> TokenGrant
    ) async throws -> TokenGrant {
        let caFile = caFile.map { URL(fileURLWithPath: $0).path }
        let folder = URL(fileURLWithPath: self.path).deletingLastPathComponent()
        try self.naming {
            try FileManager.default.createDirectory(
                at: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        }
        // A mistyped path must not cost another file.
        if self.exists { _ = try self.read() }
        try await self.locked {}
        let grant = try await signIn()
        try await self.locked {
            try self.write(
                Content(
                    servers: servers.map(\.description), refreshToken: grant.refreshToken, caFile: caFile,
                    isLocal: servers.contains { $0.localAddress != nil }))
        }
        return grant
    }

    /// Exchanges the saved token for new ones.
    func refresh(with api: APIClient) async throws -> TokenGrant {
        try await self.locked {
            var saved = try self.read()
            // Another workspace must never see the token.
            if let other = api.servers.first(where: { !saved.servers.contains($0.description) }) {
                let own = saved.servers.joined(separator: ", ")
                throw ClientFailure.file(
                    path: self.path, reason: "the session is for \(own); run 'roost login --server \(other)'")
            }
            try self.trust(saved.caFile)
            // If this command is interrupted, the next one repeats the key, and so does not end the session.
            let key: String = saved.refreshKey ?? UUID().uuidString
            saved.refreshKey = key
            try self.write(saved)
            var grant: TokenGrant
            do {
                grant = try await api.refresh(token: saved.refreshToken, key: key)
            } catch ClientFailure.refused(let status, "invalid_refresh_token", _) {
                throw ClientFailure.refused(
                    status: status, code: "invalid_refresh_token", detail: "The session has ended. Run 'roost login'.")
            }
            try self.write(
                Content(
                    servers: saved.servers, refreshToken: grant.refreshToken, caFile: saved.caFile,
                    isLocal: saved.isLocal))
            grant.file = self
            return grant
        }
    }

    func remove() async throws {
        try await self.locked { try self.naming { try FileManager.default.removeItem(atPath: self.path) } }
    }

    /// A command's own `--ca-file` wins. The exchange is its first request, so no HTTP client exists yet.
    private func trust(_ caFile: String?) throws(ClientFailure) {
        guard let caFile, OutgoingTLS.authorities.isEmpty else { return }
        do {
            try OutgoingTLS.trust(caFile)
        } catch {
            throw .file(path: caFile, reason: "the session's CA file cannot be read; name another with --ca-file")
        }
    }

    private func read() throws -> Content {
        let line = try SecretInput.file(self.path)
        guard let content = try? JSONDecoder().decode(Content.self, from: Data(line.utf8)), !content.servers.isEmpty
        else { throw ClientFailure.file(path: self.path, reason: "not a session that 'roost login' saved") }
        return content
    }

    private func write(_ content: Content) throws {
        let bytes = Array(try JSONEncoder().encode(content)) + [UInt8(ascii: "\n")]
        do {
            try DurableFile.replace(URL(fileURLWithPath: self.path).path, with: bytes)
        } catch {
            throw ClientFailure.file(path: self.path, reason: "\(error)")
        }
    }

    /// The lock is a file of its own, because each write replaces the session's file.
    private func locked<Value>(_ body: () async throws -> Value) async throws -> Value {
        let lock = try self.naming {
            try FileDescriptor.open(
                self.path + ".lock", .readWrite, options: [.create, .closeOnExec], permissions: .ownerReadWrite)
        }
        defer { close(lock.rawValue) }
        let end = ContinuousClock.now + .seconds(60)
        while flock(lock.rawValue, LOCK_EX | LOCK_NB) != 0 {
            let cause = Errno(rawValue: errno)
            guard cause == .wouldBlock, ContinuousClock.now < end else {
                throw ClientFailure.file(path: self.path + ".lock", reason: "cannot be locked: \(cause)")
            }
            try await Task.sleep(for: .milliseconds(20))
        }
        return try await body()
    }

    /// Adds the path to an error of the file system.
    private func naming<Value>(_ body: () throws -> Value) throws(ClientFailure) -> Value {
        do {
            return try body()
        } catch {
            throw .file(path: self.path, reason: (error as? Errno)?.description ?? error.localizedDescription)
        }
    }
}

/// `--session-file`, shared by the client commands.
struct SessionOption: ParsableArguments {
    @Option(help: "The file in which 'roost login' saves the session. (default: ~/.config/roost/session.json)")
    var sessionFile: String?

    var file: SessionFile { SessionFile(self.sessionFile) }

    /// nil if the user named no file and never ran `roost login`.
    var saved: SessionFile? { self.sessionFile != nil || self.file.exists ? self.file : nil }
}
