import Foundation
import Testing

@testable import RoostCLI

@Suite struct DamageAdviceTests {
    @Test(arguments: ["entries are corrupt and no other replica has them", "cannot read the table record"])
    func `damage on an older node leads to the runbook, and not to a restore`(reason: String) throws {
        let json = """
            {"cluster_id": "c", "epoch": 1, "nodes": [{"id": "a", "name": "a", "address": "a", "state": "active"}],
             "shards": [{"id": 3, "term": 1, "replicas": [{"node_id": "a", "role": "voter", "damage": "\(reason)"}]}]}
            """
        let lines = try JSONDecoder().decode(ClusterReport.self, from: Data(json.utf8)).warningLines
        #expect(lines.count == 1 && lines[0].contains(reason) && !lines[0].contains("from a backup"))
        #expect(lines[0].hasSuffix(#"See "A shard is damaged" in the runbook."#))
    }
}
