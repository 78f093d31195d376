import ClientProtocol
import JSON

/// Whether SCIM still deactivates people who leave, as the running node reports it.
struct SCIMCheck: DoctorCheck {
    let name = "scim"
    let about = "Fails if the SCIM token is lost, or the provider presents a revoked one."

    func run(_ subject: DoctorSubject) -> [Finding] {
        guard case .success(let response) = subject.response, let state = response.body["scim"]?.asString,
            state != "off"
        else { return [] }
        guard state != "ok" else { return [.ok("SCIM has a token, and no revoked one is in use.")] }
        return [.failure("SCIM has \(state).", advice: "See \"Deprovisioning has stopped\" in the runbook.")]
    }
}
