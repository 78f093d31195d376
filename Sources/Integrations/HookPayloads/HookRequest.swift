import ChatModel
import JSON
import SlackFormat

/// Whose payloads an address takes, by what stands behind its token.
package enum HookFormat: String, CaseIterable, Sendable {
    /// Slack's; those of other tools too, which are told by their fields.
    case slack = ""
    case github
    case alertmanager
    case grafana
}

/// A request to an incoming hook.
package struct HookRequest: Sendable {
    package let format: HookFormat
    package let contentType: String
    /// `X-GitHub-Event`: what GitHub's payload is about.
    package let event: String?
    package let body: [UInt8]

    package init(_ format: HookFormat, contentType: String = "", event: String? = nil, body: [UInt8]) {
        self.format = format
        self.contentType = contentType
        self.event = event
        self.body = body
    }

    /// Pure. Time and memory are linear in the length of the body, which its receiver bounds.
    ///
    /// - Returns: nil for what is well-formed and nobody wants to read, such as a build that waits for its turn.
    package func post(
        names: MrkdwnNames = MrkdwnNames(), dialect: MrkdwnContext.Dialect = .mrkdwn
    ) throws(HookRefusal) -> HookPost? {
        let payload = try HookBody.payload(self.body, contentType: self.contentType)
        return try self.post(payload, MrkdwnContext(names: names, dialect: dialect))?.fitting()
    }

    private func post(_ payload: JSONObject, _ context: MrkdwnContext) throws(HookRefusal) -> HookPost? {
        switch self.format {
        case .slack:
            if ApprisePayload.fits(payload) { return HookPost(ApprisePayload.text(payload)) }
            if SlackPayload.fits(payload) { return try SlackPayload.post(payload, context) }
            guard let tool = HookTool(of: payload, event: self.event) else {
                return try SlackPayload.post(payload, context)
            }
            return tool.text(payload, event: self.event).map(HookPost.init)
        case .github:
            return GitHubPayload.text(payload, event: self.event).map(HookPost.init)
        case .alertmanager, .grafana:
            guard let text = AlertPayload.text(payload) else {
                throw .invalidPayload("The payload must have 'alerts', 'title', 'message' or 'state'.")
            }
            return HookPost(text)
        }
    }
}

/// Tools that are known by the fields of their payloads.
enum HookTool {
    case github
    case alerts
    case gitlab
    case sentry
    case pagerDuty
    case uptimeKuma

    init?(of payload: JSONObject, event: String?) {
        if event != nil || payload["zen"] != nil && payload["hook"] != nil {
            self = .github
        } else if payload["alerts"]?.asArray != nil || payload["ruleName"]?.asString != nil {
            self = .alerts
        } else if payload["object_kind"]?.asString != nil || payload["event_name"]?.asString != nil {
            self = .gitlab
        } else if payload["event"]?["event_type"]?.asString != nil {
            self = .pagerDuty
        } else if SentryPayload.fits(payload) {
            self = .sentry
        } else if payload["msg"]?.asString != nil {
            self = .uptimeKuma
        } else if payload["repository"]?["full_name"]?.asString != nil, payload["sender"] != nil {
            self = .github
        } else {
            return nil
        }
    }

    func text(_ payload: JSONObject, event: String?) -> String? {
        switch self {
        case .github: GitHubPayload.text(payload, event: event)
        case .alerts: AlertPayload.text(payload)
        case .gitlab: GitLabPayload.text(payload)
        case .sentry: SentryPayload.text(payload)
        case .pagerDuty: PagerDutyPayload.text(payload)
        case .uptimeKuma: UptimeKumaPayload.text(payload)
        }
    }
}
