import ChatService
import ClusterModel
import Testing

@Suite struct StatusRuleTests {
    static func node(_ number: Int) -> NodeID { NodeID(high: 0, low: UInt64(number)) }

    /// Node n has the zone `zones[n]`, or none for "-". Shard n has the voters `shards[n]`.
    static func status(
        zones: String, shards: [[Int]], down: Set<Int> = [], behind: Set<Int> = [], damaged: Set<Int> = [],
        full: Set<Int> = [], bytes: UInt64 = 0
    ) -> ClusterStatus {
        let nodes = zones.enumerated().map { number, zone in
            var record = NodeRecord(
                id: Self.node(number), name: "n\(number)", address: PeerAddress(host: "h", port: 1), clientAddress: "",
                state: .active, boot: BootCounter(1))
            record.life.zone = zone == "-" ? nil : Zone(String(zone))
            return ClusterStatus.Node(record: record, gossip: "alive")
        }
        let listed = shards.enumerated().map { number, voters in
            let replicas = voters.map {
                ClusterStatus.ReplicaStatus(
                    node: Self.node($0), isVoter: true, isAlive: !down.contains($0), isImpaired: full.contains($0),
                    lag: behind.contains($0) ? 50_000 : 3,
                    damage: damaged.contains($0) ? "a page is damaged" : nil)
            }
            return ClusterStatus.Shard(
                id: ShardID(UInt16(number)), leader: replicas.first(where: \.isAlive)?.node, term: .zero,
                replicas: replicas, bytes: bytes)
        }
        return ClusterStatus(cluster: nil, epoch: .zero, nodes: nodes, shards: listed)
    }

    @Test func `what a cluster survives follows from its living, sound voters`() {
        let spread = [[0, 1, 2], [3, 4, 5]]
        #expect(Self.status(zones: "abcabc", shards: spread).survives == .zone)
        #expect(Self.status(zones: "abcab-", shards: spread).survives == .node)
        #expect(Self.status(zones: "abcabc", shards: spread + [[0, 3, 1]]).survives == .node)
        #expect(Self.status(zones: "abcabc", shards: spread, down: [4]).survives == .nothing)
        #expect(Self.status(zones: "abcabc", shards: spread, damaged: [4]).survives == .nothing)
        #expect(Self.status(zones: "abcabc", shards: spread + [[]]).survives == .nothing)
        #expect(Self.status(zones: "ab", shards: [[0, 1]]).survives == .nothing)
    }

    @Test func `a node can stop only if caught-up voters remain`() {
        let shards = [[0, 1, 2], [2, 3, 4]]
        func stopped(_ status: ClusterStatus, _ nodes: Int...) -> [UInt16] {
            status.shards(stoppedWithout: Set(nodes.map(Self.node))).map(\.rawValue)
        }
        #expect(stopped(Self.status(zones: "-----", shards: shards), 0, 4) == [])
        #expect(stopped(Self.status(zones: "-----", shards: shards), 0, 2) == [0])
        #expect(stopped(Self.status(zones: "-----", shards: shards, behind: [4]), 2) == [1])
        #expect(stopped(Self.status(zones: "-----", shards: shards, down: [1]), 2) == [0])
        #expect(stopped(Self.status(zones: "-----", shards: shards, full: [1]), 2) == [0])
        #expect(stopped(Self.status(zones: "-----", shards: shards, down: [1]), 1) == [])
    }

    @Test func `a node is needed by the stopped shards that it may hold`() {
        let status = Self.status(zones: "------", shards: [[0, 1, 2], [2, 3, 4]], down: [0, 1, 4])
        #expect(status.shards(strandedByRemovalOf: Self.node(1)) == [ShardID(0)])
        #expect(status.shards(strandedByRemovalOf: Self.node(4)) == [])
        let unknown = Self.status(zones: "------", shards: [[0, 1, 2], []], down: [3, 4, 5])
        #expect(unknown.shards(strandedByRemovalOf: Self.node(4)) == [ShardID(1)])
    }

    @Test(
        arguments: [
            ("---", []), ("abc", []), ("ab-", ["zone_missing"]), ("aaa", ["one_zone"]), ("aab", ["two_zones"]),
            ("abcabc", []), ("abcaa", ["zone_unbalanced"]),
            ("aabbcc", ["zone_violations"]),
        ] as [(String, [String])])
    func `a layout has its warnings`(zones: String, codes: [String]) {
        #expect(Self.status(zones: zones, shards: [[0, 1, 2]]).warnings.map(\.kind.rawValue) == codes)
    }

    @Test(arguments: [(12, 16, false), (12, 32, false), (13, 32, true), (24, 64, false), (25, 64, true)])
    func `only a cluster beyond twelve nodes can have too few shards`(nodes: Int, shards: Int, warns: Bool) {
        let status = Self.status(
            zones: String(repeating: "-", count: nodes), shards: Array(repeating: [0, 1, 2], count: shards + 1))
        #expect(status.warnings.map(\.kind) == (warns ? [.tooFewShards] : []))
    }

    @Test func `stopped and large shards are named`() {
        let status = Self.status(zones: "---", shards: [[0, 1, 2], []], bytes: 21_000_000_000)
        #expect(status.warnings.map(\.kind) == [.shardsUnavailable, .shardTooLarge])
        #expect(status.warnings[0].message.hasPrefix("1 of 2 shards is unavailable (shard 1)."))
    }

    @Test(arguments: [false, true])
    func `a shard that stopped at damage is no lost majority while its nodes answer`(isPeerSilent: Bool) {
        let replicas: [ClusterStatus.ReplicaStatus] = [
            .init(node: Self.node(0), isVoter: true, lag: nil, hasChecksums: true, damage: "a page is damaged"),
            .init(node: Self.node(1), isVoter: true, lag: nil, hasChecksums: isPeerSilent ? nil : true),
        ]
        let shard = ClusterStatus.Shard(id: ShardID(0), leader: nil, term: .zero, replicas: replicas)
        let message: String = ClusterStatus(cluster: nil, epoch: .zero, nodes: [], shards: [shard]).warnings[0].message
        #expect(message.contains("recover from the lost majority") == isPeerSilent)
        #expect(message.contains("A shard is damaged") != isPeerSilent)
    }

    @Test func `shards that wait for a damaged directory are no lost majority`() {
        let replica = ClusterStatus.ReplicaStatus(
            node: Self.node(0), isVoter: true, lag: nil, hasChecksums: true, damage: "a page is damaged")
        let shards = [
            ClusterStatus.Shard(id: .directory, leader: nil, term: .zero, replicas: [replica]),
            ClusterStatus.Shard(id: ShardID(1), leader: nil, term: .zero, replicas: []),
        ]
        let message = ClusterStatus(cluster: nil, epoch: .zero, nodes: [], shards: shards).warnings[0].message
        #expect(message.hasSuffix(#"See "A shard is damaged" in the runbook."#))
    }

    @Test(
        arguments: [
            ([-3_600_000, -3_600_400], 3, true), ([3_600_000, 20], 3, false), ([3_600_000], 2, false),
            ([3_600_000], 3, false), ([3_600_000, 7_200_000], 3, false), ([60_000, 60_000], 5, false),
            ([60_000, 60_000, 61_000, 0], 5, true), ([20_000, 20_000], 3, false), ([], 1, false),
        ] as [([Int64], Int, Bool)])
    func `a clock is wrong only against a majority that agrees`(peers: [Int64], nodeCount: Int, isWrong: Bool) {
        #expect(ClockComparison(peers: peers, nodeCount: nodeCount).isOwnClockWrong == isWrong)
    }
}

extension StatusRuleTests {
    @Test func `a node cannot stop while another still copies its files`() {
        func mustWait(_ missing: Int?...) -> Bool {
            let plain = Self.status(zones: "---", shards: [[0, 1, 2]])
            let nodes = zip(plain.nodes, missing).map { node, count in
                var health = NodeHealth(warnings: [])
                health.missingChunks[.directory] = count
                return ClusterStatus.Node(record: node.record, gossip: "alive", health: health)
            }
            let status = ClusterStatus(cluster: nil, epoch: .zero, nodes: nodes, shards: plain.shards)
            return !status.shards(lackingFilesWithout: [Self.node(0)]).isEmpty
        }
        #expect(mustWait(0, 0, 7) && mustWait(0, nil, nil) && mustWait(2, 2, 3))
        #expect(!mustWait(0, 0, 0) && !mustWait(0, 0, nil) && !mustWait(7, 0, 0) && !mustWait(2, 2, 2))
    }
}
