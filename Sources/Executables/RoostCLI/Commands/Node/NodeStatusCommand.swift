import ArgumentParser
import Foundation
import RoostNode

struct NodeStatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Show the cluster's status without signing in.",
        discussion: """
            Run this on the machine of a running node, as the owner of its data directory or as root. It prints what \
            'roost ctl status' prints, and also works when too many nodes are down for anybody to sign in.
            """)

    @OptionGroup var directory: NodeDataOption
    @Flag(help: "List the shards instead, as 'roost ctl shards' does.")
    var shards: Bool = false
    @Flag(help: "Print JSON.")
    var json: Bool = false

    func run() async throws {
        let data: String = try self.directory.enter()
        guard FileManager.default.fileExists(atPath: data + "/identity") else {
            throw UsageError("--data: \(data) does not belong to a cluster")
        }
        guard let answer = try await StatusRequest(dataDirectory: data).ask(within: .seconds(10)) else {
            throw NodeFailure("no node is running with \(data), or the node is busy; check its log")
        }
        let report: ClusterReport = try JSONDecoder().decode(ClusterReport.self, from: answer)
        try StatusPrinter(report: report).print(self.shards ? .shards : .overview, asJSON: self.json)
    }
}
