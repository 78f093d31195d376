import ClusterModel
import Export
import Foundation
import Import

/// An export that the cluster has recorded in its audit log.
final class ClusterExport: ExportSource {
    struct Start: Decodable {
        let token: String
        let clusterID: String
        let userID: String?
        let holdID: String?
        let since: String?
        let until: String?

        enum CodingKeys: String, CodingKey {
            case token, since, until
            case clusterID = "cluster_id"
            case userID = "user_id"
            case holdID = "hold_id"
        }
    }

    /// How long a node may fail to deliver one file. Longer than an election.
    private static let fileWait = Duration.seconds(10)
    private static let pendingHoldWaitsMax = 60

    private(set) var start: Start
    let hold: ExportedHold?
    private let request: ExportRequest
    private let connection: ImportConnection
    /// Shared by all files, so that a scanner that is down delays the export once.
    private var scanWaitsLeft = 60
    /// The next file then gets no time, so that a bucket that is down delays the export once.
    private var didLastFileFail = false

    init(_ connection: ImportConnection, _ request: ExportRequest) async throws {
        self.connection = connection
        self.request = request
        let now = Timestamp(milliseconds: Int64(Date().timeIntervalSince1970 * 1_000))
        self.hold = request.hold.map {
            ExportedHold(id: $0, since: request.since, until: request.until, startedAt: now)
        }
        do {
            self.start = try await Self.begin(request, on: connection)
        } catch let refusal as ImportRefusal where refusal.status == 422 {
            if let hold = request.hold { throw ExportFailure("--hold: no legal hold has the id '\(hold)'") }
            guard let username = request.username else { throw refusal }
            throw ExportFailure("--only-user: no account is named '\(username)'")
        } catch let refusal as ImportRefusal where refusal.status == 404 {
            throw ExportFailure("the node's release has no export; upgrade the cluster first")
        }
    }

    /// Waits for a hold that is still pending.
    private static func begin(_ request: ExportRequest, on connection: ImportConnection) async throws -> Start {
        var (request, waitsLeft) = (request, Self.pendingHoldWaitsMax)
        while true {
            do {
                let response = try await connection.request("/v1/admin/export", body: request.bytes)
                let start = try JSONDecoder().decode(Start.self, from: response)
                // An older node ignores the fields that it does not know.
                let asked = [request.hold != nil, request.since != nil, request.until != nil]
                guard asked == [start.holdID, start.since, start.until].map({ $0 != nil }) else {
                    throw ExportFailure(
                        "the node's release has no --hold, --since or --until; upgrade the cluster first")
                }
                return start
            } catch let refusal as ImportRefusal where refusal.code == "conflict" && waitsLeft > 0 {
                waitsLeft -= 1
                try await Task.sleep(for: .seconds(1))
            } catch let refusal as ImportRefusal where refusal.code == "password_required" {
                guard request.password == nil, let password = await connection.password else {
                    throw ExportFailure("--hold needs your password or a recent sign-in; use --user, or sign in again")
                }
                request.password = password
            }
        }
    }

    func get(_ path: String, query: [String: String]) async throws -> Data {
        do {
            return try await self.get(path, query: query, repeatingFor: ImportConnection.outageMax)
        } catch let refusal as ImportRefusal where refusal.isOfDamage {
            throw DamagedData()
        }
    }

    /// A token expires after a day, and years of files take longer. Cursors stay valid with a new token.
    private func get(_ path: String, query: [String: String], repeatingFor limit: Duration) async throws -> Data {
        do {
            return try await self.connection.request(self.target(path, query), body: nil, repeatingFor: limit)
        } catch let refusal as ImportRefusal where refusal.status == 422 {
            let next: Start = try await Self.begin(self.request, on: self.connection)
            guard next.clusterID == self.start.clusterID, next.userID == self.start.userID else { throw refusal }
            self.start = next
            return try await self.connection.request(self.target(path, query), body: nil, repeatingFor: limit)
        }
    }

    private func target(_ path: String, _ query: [String: String]) -> String {
        let rest = query.map { "&\($0)=\(APIClient.escape($1))" }.joined()
        return "/v1/admin/export/\(path)?export=\(APIClient.escape(self.start.token))\(rest)"
    }

    func file(_ id: String, from offset: Int, in channel: String) async throws -> Data {
        var isChannelReadable = false
        let began = ContinuousClock.now
        while true {
            let reason: String
            do {
                let limit = self.didLastFileFail ? Duration.zero : Self.fileWait
                let part = try await self.get("files/\(id)", query: ["offset": "\(offset)"], repeatingFor: limit)
                self.didLastFileFail = false
                return part
            } catch let refusal as ImportRefusal where refusal.code == "scanning" && self.scanWaitsLeft > 0 {
                self.scanWaitsLeft -= 1
                try await Task.sleep(for: .seconds(1))
                continue
            } catch let refusal as ImportRefusal where refusal.code == "overloaded" {
                // The file is not at fault, and must not be left out.
                guard ContinuousClock.now - began < ImportConnection.outageMax else { throw refusal }
                try await Task.sleep(for: .seconds(1))
                continue
            } catch let refusal as ImportRefusal where refusal.isOfDamage {
                throw UnavailableFile(reason: DamagedData().description)
            } catch let refusal as ImportRefusal {
                if ["scanning", "infected", "unscanned", "not_found"].contains(refusal.code) {
                    throw UnavailableFile(reason: refusal.description)
                }
                guard refusal.status >= 500 || refusal.status == 429 else { throw refusal }
                reason = refusal.description
            } catch let failure as ClientFailure where failure.isPassing {
                // A node can only break off the response if it finds that a later chunk is lost.
                reason = failure.description
            }
            guard !isChannelReadable else {
                self.didLastFileFail = true
                throw UnavailableFile(reason: reason)
            }
            // This waits through an outage, which is not the file's fault.
            _ = try await self.get("\(channel)/members", query: [:])
            isChannelReadable = true
        }
    }
}

extension ImportRefusal {
    fileprivate var isOfDamage: Bool { self.description.contains(ImportConnection.damageDetail) }
}
