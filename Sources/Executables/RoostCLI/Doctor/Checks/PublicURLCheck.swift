import RoostNode

/// The way that browsers take: name, proxy and certificate chain.
struct PublicURLCheck: DoctorCheck {
    let name = "url"
    let about = "Warns if the public URL does not lead to a ready node."

    func run(_ subject: DoctorSubject) async -> [Finding] {
        guard let url = subject.settings.publicURL, subject.running?.nodeID != nil else { return [] }
        // Only warnings, because some networks do not let a machine reach its own public address.
        let advice = "Open it in a browser. If that fails too, check DNS, the firewall, the proxy and the certificate."
        switch await ReadyResponse.fetch(url, tls: OutgoingTLS.configuration) {
        case .success(let response) where response.nodeID != nil:
            return [.ok("\(url) leads to a ready node.")]
        case .success(let response):
            return [.warning("\(url)/ready does not lead to a ready node (status \(response.status)).", advice: advice)]
        case .failure(let failure):
            return [.warning("Cannot reach \(url) from here: \(failure.reason).", advice: advice)]
        }
    }
}
