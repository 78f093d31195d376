import ChatModel
import ClientProtocol
import RouteKit

extension RouteDoc {
    static let getCluster = RouteDoc(
        "getCluster", .cluster,
        "Get the cluster status: each node's state, and each shard's replicas, leader, term and lag.",
        answers: [.ok(.ref(.clusterStatus))])

    private static let node = Parameter.path("id", .text, "The node.")

    static let drainNode = RouteDoc(
        "drainNode", .cluster, "Drain a node: move all its shards to other nodes and take it out of service.",
        [Self.node],
        answers: [.noContent], refusals: [.conflict],
        details: .init(subject: "node"))

    static let removeNode = RouteDoc(
        "removeNode", .cluster, "Remove a permanently lost node.", [Self.node],
        answers: [.noContent], refusals: [.conflict, .wouldStrandShards],
        details: .init(subject: "node"))

    static let undrainNode = RouteDoc(
        "undrainNode", .cluster, "Cancel a drain: the node serves again, and its shards move back.", [Self.node],
        answers: [.noContent], refusals: [.conflict, .unsupportedVersion],
        details: .init(subject: "node"))

    static let canStopNodes = RouteDoc(
        "canStopNodes", .cluster,
        "Check whether every shard keeps a caught-up majority and its files without some nodes.",
        [.required("node_ids", .text, "The ids of the nodes, separated by commas.")],
        answers: [
            .ok(
                .object([
                    .init("can_stop", .bool),
                    .init("shard_ids", .described(.array(.count), "The shards that would stop.")),
                    .sometimes(
                        "file_shard_ids",
                        .described(.array(.count), "The shards whose files the other nodes are still copying.")),
                ]))
        ])

    static let scrubCluster = RouteDoc(
        "scrubCluster", .cluster, "Start a scrub: the replicas of every shard read their files and compare them.",
        answers: [.noContent], refusals: [.unsupportedVersion])

    static let finalizeUpgrade = RouteDoc(
        "finalizeUpgrade", .cluster, "Finalize an upgrade: activate the newest data version once all nodes support it.",
        answers: [.noContent], refusals: [.conflict, .unsupportedVersion])
}
