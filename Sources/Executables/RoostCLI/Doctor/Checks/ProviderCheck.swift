import RoostNode
import SignOn

/// Contacts each sign-on provider, and signs nobody in.
struct ProviderCheck: DoctorCheck {
    let name = "providers"
    let about = "Fails if a sign-on provider is unreachable or misconfigured, or its library is missing."

    func run(_ subject: DoctorSubject) async throws -> [Finding] {
        let environment = Providers.environment(subject.settings)
        let checks = subject.settings.providers.map { settings in Task { await Self.check(settings, environment) } }
        var findings: [Finding] = []
        for check in checks { findings.append(await check.value) }
        return findings
    }

    private static func check(_ settings: ProviderSettings, _ environment: ProviderEnvironment) async -> Finding {
        do {
            return .ok("\(settings.name): \(try await Providers.make(settings, environment).probe())")
        } catch {
            return .failure(
                "\(settings.name): \(error)",
                advice: "Check this provider in --providers. docs/admin/sign-on.md explains the errors.")
        }
    }
}
