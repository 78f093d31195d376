import ClusterModel
import Testing

@testable import Placement

@Suite struct RingTests {
    static func nodes(_ count: Int, seed: UInt64 = 1) -> [NodeID] {
        var generator = SeededGenerator(seed: seed)
        return (0..<count).map { _ in NodeID.random(using: &generator) }
    }

    private func loads(_ ring: Ring) -> (held: [Int], led: [Int]) {
        let shards = ShardMap(shardCount: ring.shardCount).shardsAndDirectory
        return (
            ring.nodes.map { node in shards.count { ring.replicas(of: $0).contains(node) } },
            ring.nodes.map { node in shards.count { ring.preferredLeader(of: $0) == node } }
        )
    }

    @Test func `the ring of five known nodes is fixed for ever`() {
        let nodes = (1...5).map { NodeID(high: 0, low: $0) }
        let ring = Ring(nodes: nodes, shardCount: 128)
        func numbers(_ shard: UInt16) -> [UInt64] { ring.replicas(of: ShardID(shard)).map(\.low) }
        #expect(
            [0, 1, 2, 64, 127, 128].map(numbers) == [
                [1, 3, 2], [1, 3, 4], [4, 5, 2], [5, 3, 1], [2, 4, 5], [3, 4, 5],
            ])
        // All of it in one number, so that no shard can move unseen.
        let all = (0...128).flatMap { numbers($0) }.map(UInt8.init)
        #expect(StableHash.of(all) == 10_262_650_461_338_334_397)
    }

    @Test(arguments: 1...12)
    func `every shard has as many different nodes as there can be`(count: Int) {
        let ring = Ring(nodes: Self.nodes(count), shardCount: 128)
        for shard in ShardMap().shardsAndDirectory {
            let replicas = ring.replicas(of: shard)
            #expect(replicas.count == min(3, count))
            #expect(Set(replicas).count == replicas.count)
        }
    }

    @Test func `one node holds and leads everything`() {
        let alone = Self.nodes(1)
        let ring = Ring(nodes: alone, shardCount: 16)
        #expect(ShardMap(shardCount: 16).shardsAndDirectory.allSatisfy { ring.replicas(of: $0) == alone })
    }

    @Test func `two nodes both hold everything and share the leading`() {
        let ring = Ring(nodes: Self.nodes(2), shardCount: 128)
        let (held, led) = self.loads(ring)
        #expect(held == [129, 129])
        #expect(led.allSatisfy { (55...75).contains($0) })
    }

    @Test func `without nodes, or of a shard that is not, there are no replicas`() {
        #expect(Ring(nodes: [], shardCount: 16).replicas(of: ShardID(3)).isEmpty)
        #expect(Ring(nodes: [], shardCount: 16).preferredLeader(of: .directory) == nil)
        #expect(Ring(nodes: Self.nodes(3), shardCount: 16).replicas(of: ShardID(17)).isEmpty)
        #expect(Ring(nodes: Self.nodes(3), shardCount: 16).replicas(of: ShardID(.max)).isEmpty)
    }

    @Test(arguments: 1...40 as ClosedRange<UInt64>)
    func `the order and repetition of nodes change nothing`(seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        let nodes = Self.nodes(Int(seed % 11) + 1, seed: seed)
        let ring = Ring(nodes: nodes, shardCount: 64)
        #expect(Ring(nodes: nodes.shuffled(using: &generator) + nodes.prefix(2), shardCount: 64) == ring)
    }

    @Test func `only active nodes of the registry hold shards`() {
        let states: [NodeState] = [.active, .joining, .draining, .dead, .removed, .active]
        let ids = Self.nodes(states.count)
        let records = zip(ids, states).map { id, state in
            NodeRecord(
                id: id, name: id.short, address: PeerAddress(host: "127.0.0.1", port: 7000), clientAddress: "",
                state: state, boot: .zero)
        }
        let ring = Ring(NodeRegistry(epoch: RingEpoch(4), nodes: records), shardCount: 32)
        #expect(ring.nodes == [ids[0], ids[5]].sorted())
    }

    @Test(arguments: 2...16, [32, 128, 1024])
    func `no node holds or leads more than 1.15 times the mean`(count: Int, shardCount: Int) {
        for seed in 1...3 as ClosedRange<UInt64> {
            let ring = Ring(nodes: Self.nodes(count, seed: seed * 100 + UInt64(count)), shardCount: shardCount)
            let slots = shardCount + 1
            let (held, led) = self.loads(ring)
            #expect(held.allSatisfy { $0 <= Ring.loadMax(things: slots * min(3, count), nodeCount: count) })
            #expect(led.allSatisfy { $0 <= Ring.loadMax(things: slots, nodeCount: count) + 1 })
            #expect(held.reduce(0, +) == slots * min(3, count))
        }
    }

    @Test(arguments: 3...12)
    func `a node that joins takes little more than its share and hardly anything else moves`(count: Int) {
        for seed in 1...5 as ClosedRange<UInt64> {
            let nodes = Self.nodes(count + 1, seed: seed)
            let before = Ring(nodes: Array(nodes.dropLast()), shardCount: 128)
            let after = Ring(nodes: nodes, shardCount: 128)
            let moves = Ring.moves(from: before, to: after)
            let arriving = moves.flatMap(\.arriving).count
            let share = 129 * 3 / (count + 1)
            #expect(arriving <= share * 17 / 10, "\(arriving) replicas moved, share \(share)")
            #expect(moves.allSatisfy { $0.arriving.count == $0.leaving.count })
            #expect(Ring.moves(from: after, to: before).flatMap(\.leaving).count == arriving)
        }
    }

    @Test(arguments: 5...12)
    func `a node that leaves gives up its shards and the others keep nearly all of theirs`(count: Int) {
        let nodes = Self.nodes(count, seed: UInt64(count))
        let before = Ring(nodes: nodes, shardCount: 128)
        let after = Ring(nodes: Array(nodes.dropFirst()), shardCount: 128)
        let moves = Ring.moves(from: before, to: after)
        #expect(Set(moves.map(\.shard)).isSuperset(of: before.shards(of: nodes[0])))
        let needless = moves.flatMap(\.leaving).count { $0 != nodes[0] }
        #expect(needless <= 129 * 3 / 8, "\(needless) replicas moved between nodes that stay")
    }

    @Test func `equal rings move nothing`() {
        let ring = Ring(nodes: Self.nodes(5), shardCount: 128)
        #expect(Ring.moves(from: ring, to: ring).isEmpty)
    }

    @Test func `a look-up computes nothing`() {
        let ring = Ring(nodes: Self.nodes(7), shardCount: 128)
        let map = ShardMap()
        let key = Array("c_01JARVIS0000000000000000".utf8)
        let (first, second) = (ring.replicas(of: map.shard(ofKey: key)), ring.replicas(of: map.shard(ofKey: key)))
        #expect(first.count == 3)
        // Results that were computed for each call would not share their storage.
        let sharesStorage = first.withUnsafeBufferPointer { one in
            second.withUnsafeBufferPointer { $0.baseAddress == one.baseAddress }
        }
        #expect(sharesStorage)
    }
}
