import Mail
import RoostNode

/// Fetches the OAuth token if there is one, signs in to the mail server, and sends nothing.
struct MailCheck: DoctorCheck {
    let name = "mail"
    let about = "Fails if fetching the OAuth token, connecting, TLS or signing in fails."

    func run(_ subject: DoctorSubject) async throws -> [Finding] {
        guard let mail = subject.settings.mail else { return [] }
        if case .folder(let path) = mail.server {
            guard let reason = NearestDirectory(to: path).whyNotWritable else {
                return [.ok("Mail is written to \(path), and not sent.")]
            }
            return [.failure(reason, advice: Finding.adviceToOwn(directory: path))]
        }
        let token: [Finding] = mail.oauth.map { [.ok("\($0.url) issues an OAuth token.")] } ?? []
        let manual = "docs/admin/mail.md explains the errors."
        switch try await mail.probeServer(caFile: subject.settings.caFile, post: MailOAuth.post) {
        case .accepted: return token + [.ok("\(mail.server) accepts the connection. No mail was sent.")]
        case .noToken(let reason):
            let advice = "Check --mail-oauth-url, the client, the scope, and whether the secret has expired. \(manual)"
            return [.failure(reason, advice: advice)]
        case .failed(let reason):
            let credential = mail.oauth == nil ? "ROOST_MAIL_PASSWORD" : "that the OAuth client may use this mailbox"
            return token + [
                .failure("\(mail.server): \(reason)", advice: "Check --mail-url and \(credential). \(manual)")
            ]
        }
    }
}
