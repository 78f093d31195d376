import RoostNode

/// The way that browsers take: name, proxy and certificate chain.
struct PublicURLCheck: DoctorCheck {
    let name = "url"
    let about = "Warns if the workspace's or the node's public URL does not lead to a ready node of this cluster."

    func run(_ subject: DoctorSubject) async -> [Finding] {
        guard subject.running?.nodeID != nil else { return [] }
        // `ClusterCheck` reports a status that is missing.
        let status = try? await subject.status?.value
        let workspace = status?.publicURL?.replacing(/\/+$/, with: "")
        let advice =
            "Invites and mail link to it. If it is outdated, change Public URL under Administration → Settings. "
        let own = subject.settings.publicURL
        async let first = Self.check(workspace, status, advice)
        async let second = Self.check(own == workspace ? nil : own, status, "")
        return await first + second
    }

    private static func check(_ url: String?, _ status: ClusterReport?, _ hint: String) async -> [Finding] {
        guard let url else { return [] }
        // Only warnings, because some networks do not let a machine reach its own public address.
        let advice =
            hint + "Open it in a browser. If that fails too, check DNS, the firewall, the proxy and the certificate."
        switch await ReadyResponse.fetch(url, tls: OutgoingTLS.configuration) {
        case .success(let response) where response.nodeID != nil:
            guard status?.nodes.contains(where: { $0.id == response.nodeID }) != false else {
                return [.warning("\(url) leads to a node of another cluster.", advice: advice)]
            }
            return [.ok("\(url) leads to a ready node.")]
        case .success(let response):
            return [.warning("\(url)/ready does not lead to a ready node (status \(response.status)).", advice: advice)]
        case .failure(let failure):
            return [.warning("Cannot reach \(url) from here: \(failure.reason).", advice: advice)]
        }
    }
}
