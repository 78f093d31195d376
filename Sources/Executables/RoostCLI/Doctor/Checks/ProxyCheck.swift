import Foundation
import OutboundHTTP
import RoostNode

/// Whether the outgoing proxy responds and takes the credentials. The checks of the services show what it allows.
struct ProxyCheck: DoctorCheck {
    let name = "proxy"
    let about = """
        Fails if the outgoing proxy is unreachable, refuses the password, or responds with its own page. Warns if it \
        refuses unknown hosts or port 80, if nothing shows that it is a proxy, or if only HTTPS_PROXY or HTTP_PROXY \
        is set.
        """

    private static let ignoredVariables = ["HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy"]

    func run(_ subject: DoctorSubject) async -> [Finding] {
        // Only its name is shown, because the value may hold a password.
        let variable = Self.ignoredVariables.first { ProcessInfo.processInfo.environment[$0]?.isEmpty == false }
        let ignored = variable.map { "\($0) is set, but Roost ignores it" }
        guard let proxy = subject.settings.proxy else {
            let advice = "If this machine needs a proxy, set --proxy. See docs/admin/restricted-network.md."
            return ignored.map { [.warning("\($0) and connects directly.", advice: advice)] } ?? []
        }
        return await ProxyProbe(proxy, subject.settings).run()
            + (ignored.map { [.ok("\($0) and uses --proxy.")] } ?? [])
    }
}
