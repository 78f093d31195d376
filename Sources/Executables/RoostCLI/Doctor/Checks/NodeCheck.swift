import ClientProtocol
import ClusterModel
import Deployment
import JSON
import Membership
import RoostNode

/// Whether the node runs, and what it says about itself.
struct NodeCheck: DoctorCheck {
    let name = "node"
    let about = """
        Fails if the node is not ready, its disk is slow or full, a shard is refused or damaged, or another program \
        has its port. Warns if it is not running, if replicas are behind or slow, or of trouble with mail, push or \
        the bucket.
        """

    func run(_ subject: DoctorSubject) -> [Finding] {
        let listen = subject.settings.listen
        let response: ReadyResponse
        switch subject.response {
        case .success(let found):
            response = found
        case .failure(let failure) where failure.isRefused:
            let advice: String =
                Installation.current.kind == .package
                ? "Start it: sudo systemctl start roost. If it exits, 'sudo journalctl -u roost' says why."
                : "Start it. If it is starting, check again. If it has exited, the end of its log says why."
            return [.warning("No node is running at \(listen).", advice: advice)]
        case .failure where subject.lacksCertificate:
            return []  // `ACMECheck` reports that.
        case .failure(let failure):
            let advice = "Read the node's log, and check that no other program uses the port."
            return [.failure("No response from \(listen): \(failure.reason).", advice: advice)]
        }
        guard response.isFromRoost else {
            let message = "\(response.origin)/ready responds with status \(response.status), and not as a node does."
            return [.failure(message, advice: "If another program uses the port, stop it or change --listen.")]
        }
        guard let id = response.nodeID else {
            let detail = response.body["detail"]?.asString ?? "status \(response.status)"
            let advice: String = "See \"A node is not ready\" in the runbook."
            return [.failure("The node is not ready: \(detail)", advice: advice)]
        }
        guard id == subject.identity?.node.description else {
            let message = "The node at \(listen) does not use the data directory \(subject.settings.dataDirectory)."
            return [.failure(message, advice: "Use that node's --data, or give this one another --listen.")]
        }
        return [.ok("Node \(id) is ready at \(response.origin).")] + Self.faults(in: response.body)
    }

    private static func faults(in body: JSONObject) -> [Finding] {
        var findings: [Finding] = []
        if let disk = body["disk"]?.asString, ["slow", "full"].contains(disk) {
            findings.append(
                .failure("The node's disk is \(disk).", advice: "See \"A node's disk is \(disk)\" in the runbook."))
        }
        let sections: [(String, String)] = [
            ("refused", "A shard is refused"), ("damaged", "A shard is damaged"),
            ("behind", "Replicas stay damaged or behind"), ("slow", "A shard's file is slow"),
        ]
        for (state, section) in sections {
            guard let count = body["shards"]?.asObject?[state]?.asInteger, count > 0 else { continue }
            findings.append(
                Finding(
                    status: ["behind", "slow"].contains(state) ? .warning : .failure,
                    message: "Replicas that are \(state): \(count).",
                    advice: "See \"\(section)\" in the runbook."))
        }
        for (service, page) in [("mail", "mail"), ("push", "push"), ("bucket", "files")] {
            guard let state = body[service]?.asString, !["ok", "off"].contains(state) else { continue }
            findings.append(.warning("The node reports for \(service): \(state)", advice: "See docs/admin/\(page).md."))
        }
        return findings
    }
}
