import ACME
import ClientProtocol
import JSON
import RoostNode

/// Whether the certificate authority is reachable, and has issued a certificate. It orders nothing.
struct ACMECheck: DoctorCheck {
    let name = "acme"
    let about = """
        Fails if the certificate authority is unreachable, or the running node has no certificate yet. Warns if the \
        authority requires an external account and none is set.
        """

    func run(_ subject: DoctorSubject) async -> [Finding] {
        guard let acme = subject.settings.acme else { return [] }
        let advice = "Check --acme-directory, --ca-file and outgoing HTTPS."
        let authority: Finding =
            switch await ReadyResponse.fetch(acme.directory, path: "", tls: OutgoingTLS.configuration) {
            case .success(let response)
            where response.body["meta"]?.asObject?["externalAccountRequired"] == .bool(true)
                && acme.externalAccount == nil:
                .warning(
                    "The certificate authority at \(acme.directory) requires an external account.",
                    advice:
                        "Set --acme-eab-id and ROOST_ACME_EAB_KEY. Without them, only an existing account can order.")
            case .success(let response) where response.body["newOrder"] != nil:
                .ok("The certificate authority at \(acme.directory) responds.")
            case .success(let response):
                .failure("\(acme.directory) is not an ACME directory (status \(response.status)).", advice: advice)
            case .failure(let failure):
                .failure("Cannot reach \(acme.directory): \(failure.reason).", advice: advice)
            }
        guard subject.lacksCertificate else { return [authority] }
        let missing = Finding.failure(
            "The node serves no certificate for \(acme.domains.joined(separator: ", ")) yet.",
            advice: "The name must lead here, with port 80 open. See \"ACME issues no certificate\" in the runbook.")
        return [authority, missing]
    }
}
