import ArgumentParser
import NIOHTTP1

/// `roost ctl drain`, `undrain`, `remove` and `can-stop`.
struct NodeOperations {
    let session: CtlSession
    let options: CtlOptions

    init(_ options: CtlOptions) async throws {
        self.session = try await options.session()
        self.options = options
    }

    /// - Parameter waitSeconds: nil to return as soon as the drain has begun.
    func drain(_ name: String, waitSeconds: Int?) async throws {
        let api: APIClient = self.session.api
        let answer: APIClient.Answer = try await api.request(.GET, "/v1/cluster", token: self.session.token, body: nil)
        let before: ClusterReport = try api.decode(answer)
        let node: ClusterReport.Node = try before.node(named: name)
        try await self.act("drain", on: node)
        for warning in Self.warnings(draining: node, from: before) { complain("warning: \(warning)") }
        guard let waitSeconds else { return try self.say("draining", node) }
        var session: CtlSession = self.session
        // The drain may end the very node that is asked.
        let addresses: NodeAddresses = try api.decode(answer)
        session.addFallbacks(addresses.servers(replacing: node.id, given: api.servers))
        var last: Int = -1
        let deadline: ContinuousClock.Instant = .now + .seconds(waitSeconds)
        var report: ClusterReport
        repeat {
            report = try await Self.report(in: &session, draining: node)
            // A node that is behind may not have heard of this one yet.
            let unlisted: String = report.epoch > before.epoch ? "removed" : "draining"
            let state: String = report.nodes.first { $0.id == node.id }?.state ?? unlisted
            if state == "removed" { return try self.say("removed", node) }
            guard state == "draining" || report.epoch <= before.epoch + 1 else {
                throw ClientFailure.refused(status: 409, code: "conflict", detail: "the drain was cancelled")
            }
            let votes: Int = report.votes(of: node.id)
            if votes != last { complain("(\(votes) \(votes == 1 ? "shard" : "shards") to move)") }
            last = votes
            try await Task.sleep(for: .milliseconds(500))
        } while .now < deadline
        let stopped: Int = report.summary.withoutLeader
        let cause: String =
            stopped > 0
            ? "\(stopped) \(stopped == 1 ? "shard is" : "shards are") unavailable"
            : "the node is still a voter in \(last) \(last == 1 ? "shard" : "shards")"
        throw ClientFailure.refused(status: 504, code: "timeout", detail: "\(cause); the drain continues")
    }

    /// - Throws: exit code 1 if no server answers, because a removed node and a crashed one are equally silent.
    private static func report(
        in session: inout CtlSession, draining node: ClusterReport.Node
    ) async throws -> ClusterReport {
        do {
            return try await session.getRenewing("/v1/cluster")
        } catch let failure as ClientFailure where failure.isPassing {
            let servers: String = session.api.servers.map(\.description).joined(separator: ", ")
            let cause: String = failure.code == nil ? "no answer from \(servers)" : failure.description
            complain(
                """
                roost: the drain of \(node.name) has begun, but its end could not be confirmed (\(cause)). A node \
                exits once it is removed. To check, run 'roost ctl nodes --server URL' with another node's URL.
                """)
            throw ExitCode(1)
        }
    }

    private static func warnings(draining node: ClusterReport.Node, from report: ClusterReport) -> [String] {
        let active: [ClusterReport.Node] = report.nodes.filter { $0.state == "active" }
        let left: [ClusterReport.Node] = active.filter { $0.id != node.id }
        let zones: Int = Set(left.map { $0.zone ?? $0.id }).count
        let remedy: String = "'roost ctl undrain \(node.name)' cancels the drain until it has ended"
        let down: [String] = left.filter { $0.gossip == "dead" }.map(\.name)
        var warnings: [String] = []
        if !down.isEmpty {
            warnings.append(
                "shards cannot move to nodes that are down (\(down.joined(separator: ", "))), so the drain may not "
                    + "end until they return or are removed; \(remedy)")
        }
        if zones < 3 {
            let few: String = left.count < 3 ? "nodes" : "zones"
            warnings.append(
                "fewer than three \(few) will remain, so the cluster will not survive the loss of one; \(remedy)")
        }
        return warnings
    }

    func undrain(_ name: String) async throws {
        let node: ClusterReport.Node = try await self.session.report().node(named: name)
        try await self.act("undrain", on: node)
        try self.say(node.state == "draining" ? "joining" : node.state, node)
    }

    func remove(_ name: String) async throws {
        let node: ClusterReport.Node = try await self.session.report().node(named: name)
        try await self.act("remove", on: node)
        try self.say("removed", node)
    }

    private struct Verdict: Codable {
        let canStop: Bool
        let shardIDs: [UInt32]
        let fileShardIDs: [UInt32]?
        enum CodingKeys: String, CodingKey {
            case canStop = "can_stop"
            case shardIDs = "shard_ids"
            case fileShardIDs = "file_shard_ids"
        }
    }

    /// - Throws: exit code 1 if a shard would stop.
    func canStop(_ names: [String]) async throws {
        let report: ClusterReport = try await self.session.report()
        guard report.survives != nil else {
            throw ClientFailure.refused(
                status: 404, code: "not_found", detail: "this node's release has no 'can-stop'; ask an upgraded node")
        }
        let nodes: [ClusterReport.Node] = try names.map(report.node(named:))
        let path: String = "/v1/cluster/can-stop?node_ids=" + nodes.map(\.id).joined(separator: ",")
        let verdict: Verdict = try await self.session.api.get(path, token: self.session.token)
        let named: String = nodes.map(\.name).joined(separator: ", ")
        if self.options.json {
            try self.options.print(verdict)
        } else if verdict.canStop {
            print("yes: every shard keeps its majority without \(named)")
        } else if verdict.shardIDs.isEmpty, let lacking = verdict.fileShardIDs {
            let shards = lacking.map(String.init).joined(separator: ", ")
            print("no: the other nodes do not have all files of these shards yet: \(shards)")
        } else {
            let shards: String = verdict.shardIDs.map(String.init).joined(separator: ", ")
            print("no: without \(named), these shards have no caught-up majority: \(shards)")
        }
        guard verdict.canStop else { throw ExitCode(1) }
    }

    private func act(_ action: String, on node: ClusterReport.Node) async throws {
        try await self.session.api.act("/v1/cluster/nodes/\(node.id)/\(action)", token: self.session.token)
    }

    private struct Done: Encodable {
        let node: String
        let state: String
    }

    private func say(_ state: String, _ node: ClusterReport.Node) throws {
        if self.options.json { return try self.options.print(Done(node: node.id, state: state)) }
        print("\(node.name) \(state)")
    }
}
