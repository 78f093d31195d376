import Mail
import NIOPosix
import RoostNode

/// Signs in to the mail server, and sends nothing.
struct MailCheck: DoctorCheck {
    let name = "mail"

    func run(_ subject: DoctorSubject) async throws -> [Finding] {
        guard let mail = subject.settings.mail else { return [] }
        if case .folder(let path) = mail.server {
            guard let reason = NearestDirectory(to: path).whyNotWritable else {
                return [.ok("Mail is written to \(path), and not sent.")]
            }
            return [.failure(reason, advice: Finding.adviceToOwn(directory: path))]
        }
        let failure = try await NIOThreadPool.singleton.runIfActive {
            try mail.probeServer(caFile: subject.settings.caFile)
        }
        guard let failure else { return [.ok("\(mail.server) accepts the connection. No mail was sent.")] }
        let advice = "Check --mail-url and ROOST_MAIL_PASSWORD. docs/admin/mail.md explains the errors."
        return [.failure("\(mail.server): \(failure)", advice: advice)]
    }
}
