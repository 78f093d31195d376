import ChatService
import ClusterModel
import Testing

@Suite struct StorageWarningTests {
    /// nil stands for a node that is down, or runs an older release.
    private static func warnings(_ storage: [NodeStorage?]) -> [ClusterStatus.Warning] {
        let records = StatusRuleTests.status(zones: "---", shards: []).nodes.map(\.record)
        let nodes = zip(records, storage).map { ClusterStatus.Node(record: $0, gossip: "alive", storage: $1) }
        return ClusterStatus(cluster: nil, epoch: .zero, nodes: nodes, shards: []).warnings
    }

    @Test func `only nodes that back up are compared`() {
        #expect(Self.warnings([NodeStorage(backup: "a"), NodeStorage(), nil]).isEmpty)
        #expect(Self.warnings([NodeStorage(backup: "a"), NodeStorage(backup: "a"), nil]).isEmpty)
    }

    @Test func `each archive is named with its nodes`() {
        let found = Self.warnings(["a", "b", "a"].map { NodeStorage(backup: $0) })
        #expect(found.map(\.kind) == [.backupDiffers])
        #expect(found.first?.summary.hasSuffix("(n0, n2: a; n1: b)") == true)
    }

    @Test func `nodes with the same bucket failure share a warning`() {
        let down = NodeStorage(bucketFailure: "unreachable")
        let found = Self.warnings([down, NodeStorage(), down])
        #expect(found.map(\.kind) == [.bucket])
        #expect(found.first?.message.hasPrefix("the bucket of files is unavailable on n0, n2 (unreachable)") == true)
    }
}
