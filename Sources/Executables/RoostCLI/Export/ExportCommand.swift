import ArgumentParser
import Export
import Foundation
import Import

/// The options of `roost ctl export`.
struct ExportOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Write the export to this ZIP file.", valueName: "file"))
    var out: String?

    @Flag(name: .customLong("private"), help: "Include private channels and direct messages.")
    var includesPrivate = false

    @Option(help: ArgumentHelp("Export only this person's messages and files.", valueName: "name"))
    var onlyUser: String?

    var isGiven: Bool { self.out != nil || self.includesPrivate || self.onlyUser != nil }
}

/// `roost ctl export`.
struct ExportCommand {
    let path: String
    let options: ExportOptions
    let ctl: CtlOptions

    func run() async throws {
        let progress = ImportProgressLine()
        let summary: SlackExport.Summary
        do {
            // A path that cannot be written shows before a password is asked for, and before the audit log has an entry.
            if FileManager.default.fileExists(atPath: self.path) {
                progress.say("roost: warning: \(self.path) exists, and is replaced when the export is complete.")
                guard Question.allows("Replace it?") else { throw ExportFailure("canceled; nothing was changed") }
            }
            let export = try SlackExport(to: self.path)
            let connection = ImportConnection(try await self.ctl.session(), notify: progress.say)
            let source = try await ClusterExport(connection, self.options)
            summary = try await export.write(
                from: source, cluster: source.start.clusterID, onlyUser: source.start.userID
            ) {
                progress.show(line: "channels: \($1) of \($2), \($0.messages) messages, \($0.files) files")
            }
        } catch let error where !(error is ValidationError) {
            progress.say("roost: \(error)")
            throw ExitCode(1)
        }
        progress.end()
        if self.ctl.json {
            try self.ctl.print(summary)
        } else {
            for error in summary.errors { complain("roost: \(error.visible)") }
            let counts = [
                (summary.users, "user"), (summary.channels, "channel"), (summary.messages, "message"),
                (summary.files, "file"),
            ]
            print(
                "Wrote \(self.path): " + counts.map { "\($0) \($1)\($0 == 1 ? "" : "s")" }.joined(separator: ", ") + "."
            )
            if !self.options.includesPrivate {
                print("Private channels and direct messages are not included. Add --private for them.")
            }
        }
        guard summary.errors.isEmpty else { throw ExitCode(1) }
    }
}

/// An export that the cluster has recorded in its audit log.
private final class ClusterExport: ExportSource {
    struct Start: Decodable {
        let token: String
        let clusterID: String
        let userID: String?

        enum CodingKeys: String, CodingKey {
            case token
            case clusterID = "cluster_id"
            case userID = "user_id"
        }
    }

    private struct Request: Encodable {
        let `private`: Bool
        let username: String?
    }

    private(set) var start: Start
    private let request: [UInt8]
    private let connection: ImportConnection
    /// Shared by all files, so that a scanner that is down delays the export once.
    private var scanWaitsLeft = 60

    init(_ connection: ImportConnection, _ options: ExportOptions) async throws {
        let username = options.onlyUser.map { String($0.trimmingPrefix("@")) }
        let body = try JSONEncoder().encode(Request(private: options.includesPrivate, username: username))
        self.connection = connection
        self.request = Array(body)
        do {
            self.start = try await Self.begin(Array(body), on: connection)
        } catch let refusal as ImportRefusal where refusal.status == 422 {
            throw ExportFailure("--only-user: no account is named '\(username ?? "")'")
        } catch let refusal as ImportRefusal where refusal.status == 404 {
            throw ExportFailure("the node's release has no export; upgrade the cluster first")
        }
    }

    private static func begin(_ request: [UInt8], on connection: ImportConnection) async throws -> Start {
        try JSONDecoder().decode(Start.self, from: try await connection.request("/v1/admin/export", body: request))
    }

    /// A token expires after a day, and years of files take longer. Cursors stay valid with a new token.
    func get(_ path: String, query: [String: String]) async throws -> Data {
        do {
            return try await self.getOnce(path, query: query)
        } catch let refusal as ImportRefusal where refusal.status == 422 {
            let next: Start = try await Self.begin(self.request, on: self.connection)
            guard next.clusterID == self.start.clusterID, next.userID == self.start.userID else { throw refusal }
            self.start = next
            return try await self.getOnce(path, query: query)
        }
    }

    private func getOnce(_ path: String, query: [String: String]) async throws -> Data {
        let rest = query.map { "&\($0)=\(APIClient.escape($1))" }.joined()
        let target = "/v1/admin/export/\(path)?export=\(APIClient.escape(self.start.token))\(rest)"
        return try await self.connection.request(target, body: nil)
    }

    func file(_ id: String, from offset: Int) async throws -> Data {
        while true {
            do {
                return try await self.get("files/\(id)", query: ["offset": "\(offset)"])
            } catch let refusal as ImportRefusal {
                guard ["scanning", "infected", "unscanned", "not_found"].contains(refusal.code) else { throw refusal }
                guard refusal.code == "scanning", self.scanWaitsLeft > 0 else {
                    throw UnavailableFile(reason: refusal.description)
                }
                self.scanWaitsLeft -= 1
                try await Task.sleep(for: .seconds(1))
            }
        }
    }
}
