import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Foundation
import Testing

@Suite struct WarningTests {
    static func page(_ path: String) throws -> String {
        try String(contentsOf: URL(filePath: #filePath + "/../../../../" + path).standardized, encoding: .utf8)
    }

    @Test func `every kind has its section in the runbook, and its row in the manual`() throws {
        let (runbook, manual) = (try Self.page("RUNBOOK.md"), try Self.page("docs/admin/warnings.md"))
        for kind in WarningKind.allCases {
            let hasSection = runbook.contains("# \(kind.runbook)\n")
            let name = kind.rawValue.hasPrefix("damage_") ? "damage_…" : kind.rawValue
            let row = manual.split(separator: "\n").first { $0.hasPrefix("| `") && $0.contains("`\(name)`") }
            #expect(hasSection && row?.contains("| \(kind.severity) |") == true, "\(kind)")
        }
        #expect(DamageState.allCases.filter { !runbook.contains("| `\($0.warning.rawValue)` |") } == [])
    }

    @Test(
        arguments: [
            (["a page; a repair is in progress"], .damageRepairing),
            (["the backup archive has not repaired it yet: gone; a repair is in progress"], .damageWaitingForArchive),
            (["a page; this history can be given up"], .damageLostHistory),
            (["the replica is stopped; this history can be given up"], .damageStoppedAtLostHistory),
            (["entries are corrupt and no other replica has them"], .damageLostLogEntries),
            (["no other replica exists; restore from a backup"], .damageRefusedFile),
            (["something new"], .damageUnknown),
            (["this history can be given up", "a repair is in progress"], .damageRepairing),
            (["this history can be given up", nil], .damageRepairByPeer),
        ] as [([String?], WarningKind)])
    func `the sentences of older nodes give the remedy that loses least`(reports: [String?], kind: WarningKind) {
        let replicas = reports.enumerated().map {
            ClusterStatus.ReplicaStatus(node: StatusRuleTests.node($0), isVoter: true, lag: 0, damage: $1)
        }
        let shard = ClusterStatus.Shard(id: ShardID(3), leader: replicas[0].node, term: .zero, replicas: replicas)
        #expect(
            Set(ClusterStatus(cluster: nil, epoch: .zero, nodes: [], shards: [shard]).warnings.map(\.kind)) == [kind])
    }

    static func kinds(_ replicas: ClusterStatus.ReplicaStatus...) -> [WarningKind] {
        let shard = ClusterStatus.Shard(id: ShardID(3), leader: replicas[0].node, term: .zero, replicas: replicas)
        return ClusterStatus(cluster: nil, epoch: .zero, nodes: [], shards: [shard]).warnings.map(\.kind)
    }

    @Test func `a peer that is down is no intact copy`() {
        let kinds = Self.kinds(
            .init(node: StatusRuleTests.node(0), isVoter: true, lag: 0, damage: "this history can be given up"),
            .init(node: StatusRuleTests.node(1), isVoter: true, isAlive: false, lag: nil))
        #expect(kinds == [.shardsUnavailable, .damageUnknown])
    }

    @Test(arguments: [(false, 23, false), (false, 25, true), (true, 2, true)])
    func `a backup that stays at its start warns`(hasPoint: Bool, hours: UInt64, warns: Bool) {
        var status = BackupStatus(.starting, point: hasPoint ? .zero : nil)
        status.lagSeconds = hours * 3_600
        #expect(status.warnings.map(\.kind) == (warns ? [.backupProblem] : []))
    }

    @Test(
        arguments: [
            (.active, "alive", []), (.removed, "dead", []), (.active, "left", [.nodesDown]),
            (.active, "", [.nodesDown]),
            (.dead, "dead", [.nodesDown]), (.draining, "alive", [.nodesChanging]),
            (.joining, "alive", [.nodesChanging]),
        ] as [(NodeState, String, [WarningKind])])
    func `a member is active and alive, or a fault`(state: NodeState, gossip: String, kinds: [WarningKind]) {
        let record = NodeRecord(
            id: StatusRuleTests.node(0), name: "n", address: PeerAddress(host: "h", port: 1), clientAddress: "",
            state: state, boot: BootCounter(1))
        let status = ClusterStatus(
            cluster: nil, epoch: .zero, nodes: [.init(record: record, gossip: gossip)], shards: [])
        #expect(status.warnings.map(\.kind) == kinds)
    }

    @Test(
        arguments: [
            (90, 29, nil), (90, 13, .certificateExpiring), (90, 5, .certificateCritical),
            (90, -1, .certificateCritical),
            (6, 2, nil), (6, 1, .certificateExpiring),
        ] as [(Int64, Int64, WarningKind?)])
    func `a certificate warns only after its renewal was due`(days: Int64, left: Int64, kind: WarningKind?) {
        let times = [days, days - left].map { Timestamp(milliseconds: $0 * 86_400_000) }
        #expect(WarningKind(certificateFrom: .zero, to: times[0], at: times[1]) == kind)
    }
}
