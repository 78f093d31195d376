import ArgumentParser
import Mail

/// The options of `roost serve` that concern mail.
struct MailOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            """
            Where to send mail: smtp://USER@HOST:PORT, smtps://USER@HOST:PORT or file:///DIR. The password is in \
            ROOST_MAIL_PASSWORD (default: no mail).
            """,
            valueName: "url"))
    var mailUrl: String?
    @Option(help: ArgumentHelp("The sender of all mail.", valueName: "NAME <ADDRESS>"))
    var mailFrom: String?
    @Option(
        help: ArgumentHelp(
            "Mail a digest of the notifications that stay unread for this long (default: 900).", valueName: "seconds"))
    var mailDelay: String?
}

extension MailSettings {
    private static let folderSender = "Roost <roost@localhost>"

    /// - Returns: nil without `--mail-url`.
    static func resolve(_ source: SettingsSource, _ options: MailOptions) throws -> MailSettings? {
        try source.refuseReadableFile(with: .mailPassword)
        let delayText = source[.mailDelay, options.mailDelay] ?? "\(Self.delaySecondsDefault)"
        guard let delay = Int(delayText), (0...604_800).contains(delay) else {
            throw UsageError("--mail-delay: '\(delayText)' is not a number of seconds from 0 to 604800")
        }
        let from = source[.mailFrom, options.mailFrom]
        guard let sender = Mailbox(from ?? Self.folderSender) else {
            throw UsageError("--mail-from: '\(from ?? "")' is not 'NAME <ADDRESS>' or an address")
        }
        guard let url = source[.mailURL, options.mailUrl], !url.isEmpty else { return nil }
        let server: MailServer
        do throws(MailServer.Invalid) {
            server = try MailServer(url)
        } catch {
            throw UsageError("--mail-url: \(error.reason)")
        }
        var settings = MailSettings(server: server, sender: sender)
        settings.delaySeconds = delay
        guard case .smtp(let smtp) = server else { return settings }
        guard from != nil else { throw UsageError("--mail-from is required with an SMTP server in --mail-url") }
        settings.password = source[.mailPassword, nil] ?? ""
        guard smtp.user == nil || !settings.password.isEmpty else {
            throw UsageError(
                "--mail-url names a user; set \(SettingName.mailPassword.variable), or mail-password in the --config file"
            )
        }
        guard Self.supportsSMTP else {
            throw UsageError("--mail-url: cannot load libcurl.so.4 with SMTP and TLS; install the package libcurl4")
        }
        return settings
    }

    /// For `roost config print`, without the password.
    static func rows(_ settings: MailSettings?) -> [(String, String)] {
        [
            ("mail-url", settings?.server.description ?? ""), ("mail-from", settings?.sender.description ?? ""),
            ("mail-delay", "\(settings?.delaySeconds ?? Self.delaySecondsDefault)"),
        ]
    }
}
