import ClusterModel
import Foundation
import LDAP
import Logging
import OIDC
import Routing
import SAML
import SignOn

/// From `--providers` to the providers of a node.
package enum Providers {
    static func read(_ path: String) throws -> [ProviderSettings] {
        try ServeSettings.refuseReadableByOthers(path, SettingName.providers.rawValue)
        guard let data = try? FileHandle(forReadingAtPath: path)?.read(upToCount: ProvidersFile.bytesMax + 1),
            data.count <= ProvidersFile.bytesMax
        else { throw UsageError("--providers: \(path) is unreadable, empty or larger than 1 MiB") }
        do {
            return try ProvidersFile.parse(Array(data))
        } catch {
            throw UsageError("--providers: \(path): \(error)")
        }
    }

    /// Loads the libraries that the providers need. It does not contact them.
    package static func make(_ settings: ServeSettings) throws -> ProviderSet {
        let environment = Self.environment(settings)
        let providers = try settings.providers.map { provider in
            do {
                return try Self.make(provider, environment)
            } catch {
                throw UsageError("--providers: provider '\(provider.name)': \(error)")
            }
        }
        return ProviderSet(providers, logger: environment.logger)
    }

    package static func make(_ settings: ProviderSettings, _ environment: ProviderEnvironment) throws
        -> any SignOnProvider
    {
        switch settings.connection {
        case .oidc(let oidc): OIDCProvider(settings, oidc, environment: environment)
        case .saml(let saml): try SAMLProvider(settings, saml, environment: environment)
        case .ldap(let ldap): try LDAPProvider(settings, ldap, environment: environment)
        }
    }

    package static func environment(_ settings: ServeSettings) -> ProviderEnvironment {
        ProviderEnvironment(
            tls: OutgoingTLS.configuration, caFile: settings.caFile, now: { .wallClock },
            logger: Logger(label: "roost.sign-on"))
    }
}
