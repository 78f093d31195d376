import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import RouteKit
import UseCases

/// Whether this node can send mail, for the routes that do.
package struct MailAccess: Sendable {
    /// nil without `--mail-url`.
    let service: (any MailService)?
    private let actions: ChatActions

    package init(_ actions: ChatActions, service: (any MailService)?) {
        self.actions = actions
        self.service = service
    }

    var sendsMail: Bool {
        self.service != nil && self.actions.configuredBaseURL != nil && self.actions.hasFourthVersion
    }

    /// Links in mails start with the setting `public_url`, never with a request's `Host`.
    @discardableResult
    package func requireMail() throws(Problem) -> any MailService {
        _ = try self.actions.secrets()
        guard let mail = self.service else {
            throw Problem(.mailNotConfigured, detail: "The node was started without --mail-url.")
        }
        guard self.actions.configuredBaseURL != nil else {
            throw Problem(.mailNotConfigured, detail: "The workspace setting public_url is not set.")
        }
        guard self.actions.hasFourthVersion else {
            throw Problem(.unsupportedVersion, detail: "Mail is available after 'roost ctl upgrade finalize'.")
        }
        return mail
    }

    /// For a mail to someone without an account: the language of the administrator who sends it.
    package func mailLanguage(_ call: RestCall) async throws -> String {
        let settings = try await self.actions.answer(GetSettings(try call.actor.user))
        return (MailLanguage(preferred: settings.language) ?? call.language ?? .english).rawValue
    }
}
