import ArgumentParser
import ClientProtocol
import Foundation
import Push

/// The push options of `roost serve`.
struct PushOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Push to a user who is online only if the notification is still unread after this time (default: 60).",
            valueName: "seconds"))
    var pushDelay: String?
    @Option(
        help: ArgumentHelp(
            """
            A mailto: or https: URL at which push services can reach the operator (default: the workspace's public \
            URL, or the sender of mails).
            """,
            valueName: "url"))
    var pushContact: String?
    @Option(help: ArgumentHelp("The APNs key (.p8) of your own app, mode 0600.", valueName: "file"))
    var apnsKeyFile: String?
    @Option(help: ArgumentHelp("The id of the APNs key.", valueName: "id"))
    var apnsKeyId: String?
    @Option(help: ArgumentHelp("The Apple developer team that owns the APNs key.", valueName: "id"))
    var apnsTeamId: String?
    @Option(help: ArgumentHelp("The bundle id of your app.", valueName: "bundle-id"))
    var apnsTopic: String?
    @Option(help: ArgumentHelp("The URL of APNs (default: Apple's production service).", valueName: "url"))
    var apnsUrl: String?
    @Option(
        help: ArgumentHelp("The service account file of your own app's Firebase project, mode 0600.", valueName: "file")
    )
    var fcmCredentialsFile: String?
    @Option(help: ArgumentHelp("The URL of FCM (default: Google's service).", valueName: "url"))
    var fcmUrl: String?
}

/// The checked push options.
package struct PushConfiguration: Sendable {
    package var settings = PushSettings()
    private var apnsKeyFile: String?
    private var fcmCredentialsFile: String?

    init() {}

    init(_ source: SettingsSource, _ options: PushOptions) throws {
        if let text = source[.pushDelay, options.pushDelay] {
            guard let seconds = UInt32(text), seconds <= 3600 else {
                throw UsageError("--push-delay: '\(text)' is not a number of seconds from 0 to 3600")
            }
            self.settings.delaySeconds = seconds
        }
        if let contact = source[.pushContact, options.pushContact] {
            guard PushContact.host(of: contact) != nil else {
                throw UsageError("--push-contact: '\(contact)' is not mailto:NAME@DOMAIN or https://HOST")
            }
            self.settings.contact = contact
        }
        try self.readAPNs(source, options)
        try self.readFCM(source, options)
    }

    var warnings: [String] { self.settings.contact.flatMap(PushContact.warning(about:)).map { [$0] } ?? [] }

    private mutating func readAPNs(_ source: SettingsSource, _ options: PushOptions) throws {
        let url = try Self.origin(source[.apnsURL, options.apnsUrl] ?? APNsSettings.productionURL, .apnsURL)
        let given: [(name: SettingName, value: String?)] = [
            (.apnsKeyFile, source[.apnsKeyFile, options.apnsKeyFile]),
            (.apnsKeyID, source[.apnsKeyID, options.apnsKeyId]),
            (.apnsTeamID, source[.apnsTeamID, options.apnsTeamId]), (.apnsTopic, source[.apnsTopic, options.apnsTopic]),
        ]
        guard let first = given.first(where: { $0.value != nil }) else { return }
        let values = try given.map { name, value in
            guard let value else { throw UsageError("--\(first.name.rawValue) requires --\(name.rawValue)") }
            guard name == .apnsKeyFile || !value.isEmpty && value.utf8.allSatisfy({ 0x21...0x7E ~= $0 }) else {
                throw UsageError("--\(name.rawValue): '\(value)' must be printable ASCII without spaces")
            }
            return value
        }
        let key = String(decoding: try Self.secret(values[0], .apnsKeyFile), as: UTF8.self)
        do {
            self.settings.apns = try APNsSettings(
                key: key, keyID: values[1], teamID: values[2], topic: values[3], url: url)
        } catch {
            throw UsageError("--apns-key-file: \(values[0]): \(error)")
        }
        self.apnsKeyFile = values[0]
    }

    private mutating func readFCM(_ source: SettingsSource, _ options: PushOptions) throws {
        let url = try Self.origin(source[.fcmURL, options.fcmUrl] ?? FCMSettings.productionURL, .fcmURL)
        guard let path = source[.fcmCredentialsFile, options.fcmCredentialsFile] else { return }
        let file = try Self.secret(path, .fcmCredentialsFile)
        let fcm: FCMSettings
        do {
            fcm = try FCMSettings(serviceAccount: file, url: url)
        } catch {
            throw UsageError("--fcm-credentials-file: \(path): \(error)")
        }
        guard Self.isProtected(fcm.tokenURL) else {
            throw UsageError("--fcm-credentials-file: \(path): 'token_uri' must be an https:// URL")
        }
        self.settings.fcm = fcm
        self.fcmCredentialsFile = path
    }

    private static func secret(_ path: String, _ name: SettingName) throws -> Data {
        try ServeSettings.refuseReadableByOthers(path, name.rawValue)
        guard let data = FileManager.default.contents(atPath: path) else {
            throw UsageError("--\(name.rawValue): cannot read \(path)")
        }
        return data
    }

    private static func origin(_ text: String, _ name: SettingName) throws -> String {
        let origin = text.hasSuffix("/") ? String(text.dropLast()) : text
        guard WebAddress.isOrigin(origin), Self.isProtected(origin) else {
            throw UsageError("--\(name.rawValue): '\(text)' is not https://HOST[:PORT]; http is for loopback only")
        }
        return origin
    }

    /// Whether tokens may be sent there.
    private static func isProtected(_ url: String) -> Bool {
        guard let parts = URLComponents(string: url), let host = parts.host, !host.isEmpty else { return false }
        return parts.scheme == "https" || parts.scheme == "http" && ["localhost", "127.0.0.1", "[::1]"].contains(host)
    }

    /// For `roost config print`.
    var rows: [(String, String)] {
        let apns = self.settings.apns
        return [
            ("push-delay", "\(self.settings.delaySeconds)"), ("push-contact", self.settings.contact ?? ""),
            ("apns-key-file", self.apnsKeyFile ?? ""), ("apns-key-id", apns?.keyID ?? ""),
            ("apns-team-id", apns?.teamID ?? ""), ("apns-topic", apns?.topic ?? ""), ("apns-url", apns?.url ?? ""),
            ("fcm-credentials-file", self.fcmCredentialsFile ?? ""), ("fcm-url", self.settings.fcm?.url ?? ""),
        ]
    }
}
