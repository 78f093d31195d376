import Foundation
import Testing

@testable import RoostCLI

@Suite struct AbsentReplicaTests {
    @Test(arguments: [
        [#""gossip": "alive""#, #""checksums": false, "damage": "its projection is lost""#, "(offline)"],
        [#""disk": {"state": "ok", "free_bytes": 1, "total_bytes": 2}"#, #""checksums": null"#, "(offline)"],
        [#""gossip": "alive""#, #""checksums": null"#, "(down)"],
        [#""gossip": "dead""#, #""checksums": null"#, "(down)"],
    ])
    func `a node that responds is not called down`(nodeReplicaAndMark: [String]) throws {
        let json: String = """
            {"cluster_id": "c", "epoch": 1,
             "nodes": [{"id": "a", "name": "a", "address": "a", "state": "active", \(nodeReplicaAndMark[0])}],
             "shards": [{"id": 3, "term": 1,
                         "replicas": [{"node_id": "a", "role": "voter", "alive": false, \(nodeReplicaAndMark[1])}]}]}
            """
        let report: ClusterReport = try JSONDecoder().decode(ClusterReport.self, from: Data(json.utf8))
        let mark: String = nodeReplicaAndMark[2]
        #expect(report.shardTable.rows[0][3].hasSuffix(mark))
    }
}
