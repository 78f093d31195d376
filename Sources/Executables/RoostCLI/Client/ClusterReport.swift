/// `GET /v1/cluster`, as far as an operator's tables need it.
struct ClusterReport: Codable, Sendable {
    struct Node: Codable, Sendable {
        let id: String
        let name: String
        let address: String
        let state: String
        /// What gossip says of it; absent where it says nothing.
        let gossip: String?
        /// How often it has started.
        let boot: UInt64?
        let versions: VersionRange?
        /// Absent if the node does not respond.
        let disk: DiskReport?
        let zone: String?
        let clockOffset: Int64?
        /// Absent from an older release.
        let clusterKeys: [String]?
        let missingChunks: UInt64?
        enum CodingKeys: String, CodingKey {
            case id, name, address, state, gossip, boot, versions, disk, zone
            case clockOffset = "clock_offset_ms"
            case clusterKeys = "cluster_keys"
            case missingChunks = "missing_chunks"
        }

        var clock: String {
            guard let offset = self.clockOffset else { return "?" }
            let tenths: UInt64 = (offset.magnitude + 50) / 100
            return "\(offset < 0 && tenths > 0 ? "-" : "+")\(tenths / 10).\(tenths % 10)s"
        }
    }
    struct Warning: Codable, Sendable {
        let code: String
        let message: String
        /// These are absent from an older release.
        let name: String?
        let severity: String?
        let summary: String?
        let remedy: String?
        let runbook: String?

        /// Released scripts look for the prefix, so every severity has it.
        var line: String {
            guard let name = self.name, let severity = self.severity else { return "warning: \(self.message)" }
            return "warning: \(self.message) [\(severity): \(name)]"
        }
    }
    struct VersionRange: Codable, Sendable {
        let lowest: UInt16
        let highest: UInt16
    }
    struct Versions: Codable, Sendable {
        /// What leaders may propose.
        let active: UInt16
        /// The highest that every member supports; absent while one has not said.
        let supported: UInt16?
    }
    struct Replica: Codable, Sendable {
        let nodeID: String
        let role: String
        let alive: Bool?
        /// Entries behind the leader; absent when the asked node does not know.
        let lag: UInt64?
        let checksums: Bool?
        let indexMigrating: Bool?
        let indexBehind: Bool?
        let damage: String?
        let damageState: String?
        enum CodingKeys: String, CodingKey {
            case role, alive, lag, checksums, damage
            case damageState = "damage_state"
            case indexMigrating = "index_migrating"
            case indexBehind = "index_behind"
            case nodeID = "node_id"
        }
    }
    struct Shard: Codable, Sendable {
        let id: UInt32
        let available: Bool?
        let leader: String?
        let term: UInt64
        let replicas: [Replica]
        /// The nodes that should vote, the preferred leader first.
        let ideal: [String]?
        let scrub: ScrubOutcome?
        let scrubPending: Bool?
        let damageState: String?
        enum CodingKeys: String, CodingKey {
            case id, available, leader, term, replicas, ideal, scrub
            case damageState = "damage_state"
            case scrubPending = "scrub_pending"
        }

        var voters: [String] { self.replicas.filter { $0.role == "voter" }.map(\.nodeID) }
        var livingVoters: Int { self.replicas.count { $0.role == "voter" && $0.alive != false } }
        /// Do other nodes vote than should?
        var isMisplaced: Bool { self.ideal.map { !self.replicas.isEmpty && Set($0) != Set(self.voters) } ?? false }
        var isLedElsewhere: Bool { self.ideal?.first.map { self.leader != nil && $0 != self.leader } ?? false }
        var lagMax: UInt64 { self.replicas.compactMap(\.lag).max() ?? 0 }
    }
    /// The shards in a few figures.
    struct Summary: Codable, Sendable, Hashable {
        let shards: Int
        /// Shards led, by node id.
        let leaders: [String: Int]
        /// Shards with fewer living voters than the nodes allow (three at most).
        let underReplicated: Int
        let withoutLeader: Int
        /// Shards whose voters are not where they should be.
        let misplaced: Int
        /// Shards that another node leads than should.
        let ledElsewhere: Int
        /// The largest distance of a replica from its leader, in entries.
        let lagMax: UInt64
        /// Shards with a damaged replica, or whose last scrub ended in a conflict.
        let damaged: Int
        enum CodingKeys: String, CodingKey {
            case shards, leaders, misplaced, damaged
            case ledElsewhere = "led_elsewhere"
            case lagMax = "lag_max"
            case underReplicated = "under_replicated"
            case withoutLeader = "without_leader"
        }
    }

    let clusterID: String
    let epoch: UInt64
    let versions: Versions?
    /// These four are absent from an older release.
    let healthy: Bool?
    let publicURL: String?
    let survives: String?
    let warnings: [Warning]?
    let nodes: [Node]
    let shards: [Shard]

    enum CodingKeys: String, CodingKey {
        case epoch, versions, healthy, survives, warnings, nodes, shards
        case publicURL = "public_url"
        case clusterID = "cluster_id"
    }

    var summary: Summary {
        let wanted = min(3, self.nodes.count { $0.state == "active" })
        return Summary(
            shards: self.shards.count,
            leaders: Dictionary(grouping: self.shards.compactMap(\.leader)) { $0 }.mapValues(\.count),
            underReplicated: self.shards.count { $0.livingVoters < wanted },
            withoutLeader: self.shards.count { $0.leader == nil },
            misplaced: self.shards.count(where: \.isMisplaced),
            ledElsewhere: self.shards.count(where: \.isLedElsewhere),
            lagMax: self.shards.map(\.lagMax).max() ?? 0,
            damaged: self.shards.count { $0.scrub?.result == "conflict" || $0.replicas.contains { $0.damage != nil } })
    }
}

extension ClusterReport {
    var nodeTable: TextTable {
        let led = self.summary.leaders
        return TextTable(
            header: [
                "NODE", "NAME", "ADDRESS", "STATE", "GOSSIP", "LEADS", "VOTES", "BOOT", "VERSIONS", "ZONE", "CLOCK",
                "DISK",
            ],
            rows: self.nodes.map { node in
                [
                    Self.short(node.id), node.name, node.address, node.state, node.gossip ?? "-",
                    String(led[node.id] ?? 0), String(self.votes(of: node.id)), node.boot.map(String.init) ?? "?",
                    node.versions.map { "\($0.lowest)-\($0.highest)" } ?? "?", node.zone ?? "-", node.clock,
                    node.disk?.summary ?? "?",
                ]
            })
    }

    /// A shard that is not as it should be says so in the last column.
    var shardTable: TextTable {
        TextTable(
            header: ["SHARD", "LEADER", "TERM", "REPLICAS", "LAG", "SCRUB", "PLACE"],
            rows: self.shards.map { shard in
                [
                    String(shard.id), shard.leader.map(Self.short) ?? "none", String(shard.term),
                    shard.replicas.map {
                        Self.short($0.nodeID) + ($0.role == "voter" ? "" : "(\($0.role))")
                            + self.absence(of: $0)
                    }
                    .joined(separator: " "),
                    shard.replicas.map { $0.lag.map(String.init) ?? "?" }.joined(separator: " "),
                    shard.replicas.contains { $0.damage != nil }
                        ? "damaged" : shard.scrubPending == true ? "pending" : shard.scrub?.result ?? "-",
                    shard.available == false
                        ? (shard.replicas.isEmpty ? "unavailable: no replica responds" : "unavailable")
                        : shard.isMisplaced
                            ? "wanted " + (shard.ideal ?? []).map(Self.short).joined(separator: " ")
                            : shard.isLedElsewhere ? "led elsewhere" : "",
                ]
            })
    }

    /// `alive` is also false for a replica that a running node has refused or not yet opened.
    private func isNodeDown(of replica: Replica) -> Bool {
        let node: Node? = self.nodes.first { $0.id == replica.nodeID }
        let hasResponded: Bool = node?.disk != nil || replica.checksums != nil
        return node?.gossip == "dead" || (replica.alive == false && !hasResponded)
    }

    private func absence(of replica: Replica) -> String {
        guard replica.alive == false else { return "" }
        return self.isNodeDown(of: replica) ? "(down)" : "(offline)"
    }

    func votes(of node: String) -> Int { self.shards.count { $0.voters.contains(node) } }

    /// The node that an operator means: by id or its beginning, by name or by address.
    func node(named text: String) throws -> Node {
        let exact = self.nodes.filter { $0.state != "removed" && [$0.id, $0.name, $0.address].contains(text) }
        if let node = exact.first { return node }
        let found = self.nodes.filter { $0.id.hasPrefix(text) || Self.short($0.id).hasPrefix(text) }
        if found.isEmpty, self.nodes.contains(where: { [$0.name, $0.address].contains(text) }) {
            throw ClientFailure.refused(
                status: 404, code: "not_found", detail: "'\(text)' was removed; it can only join as a new node")
        }
        guard let node = found.first, found.count == 1, !text.isEmpty else {
            throw ClientFailure.refused(
                status: 404, code: "not_found",
                detail: found.isEmpty ? "no node matches '\(text)'" : "'\(text)' matches more than one node")
        }
        return node
    }

    /// Enough of an id to tell nodes apart by eye.
    private static func short(_ id: String) -> String {
        let bare = id.split(separator: "_").last.map(String.init) ?? id
        return String(bare.prefix(8))
    }
}

/// Columns as wide as their widest cell.
struct TextTable {
    let header: [String]
    let rows: [[String]]

    var text: String {
        let all = [self.header] + self.rows
        let widths = self.header.indices.map { column in all.map { $0[column].count }.max() ?? 0 }
        return all.map { row in
            zip(row, widths).map { cell, width in cell + String(repeating: " ", count: width - cell.count) }
                .joined(separator: "  ").trimmedAtEnd
        }.joined(separator: "\n")
    }
}

extension String {
    fileprivate var trimmedAtEnd: String {
        var text = self[...]
        while text.last == " " { text = text.dropLast() }
        return String(text)
    }
}
