import ClusterModel
import Push
import RoostNode
import Routing

/// Presents the credentials to APNs and FCM. Web Push has no service to configure.
struct PushCheck: DoctorCheck {
    let name = "push"
    let about = "Fails if APNs or FCM is unreachable or refuses the credentials."

    func run(_ subject: DoctorSubject) async -> [Finding] {
        let probes = await subject.settings.push.settings.probeProviders(tls: OutgoingTLS.configuration) { .wallClock }
        return probes.map { service, failure in
            guard let failure else { return .ok("\(service) is reachable and does not refuse the credentials.") }
            let options = "--\(service.lowercased())-*"
            return .failure(failure, advice: "Check the \(options) options, the clock and outgoing HTTPS.")
        }
    }
}
