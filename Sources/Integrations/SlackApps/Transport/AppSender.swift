import ChatModel
import ChatService
import Logging
import NIOCore
import OutboundHTTP
import Telemetry

/// A node's transport: picks HTTP or Socket Mode by the app's settings.
package final class AppSender: AppTransport {
    package let socketMode: SocketMode
    private let chat: any ChatService
    private let events: HookSender
    /// Separate, so that a person's click does not wait behind a backlog of events.
    private let interactions: HookSender
    private let failures: FailedCallLog
    private let counters: [AppAnswer.Status: Counter]

    /// - Parameter settings: those of outgoing webhooks, whose address rules apply.
    package init(
        chat: any ChatService, settings: HookSenderSettings, group: any EventLoopGroup, metrics: Metrics = .shared,
        logger: Logger
    ) {
        var settings = settings
        settings.timeout = TimeAmount(AppPayload.timeout)
        self.chat = chat
        self.failures = FailedCallLog(chat: chat, logger: logger)
        self.socketMode = SocketMode(chat: chat, metrics: metrics, logger: logger)
        self.events = HookSender(settings: settings, eventLoopGroup: group, logger: logger)
        settings.postsPerURL = 64
        self.interactions = HookSender(settings: settings, eventLoopGroup: group, logger: logger)
        self.counters = Dictionary(
            uniqueKeysWithValues: AppAnswer.Status.allCases.map { status in
                let counter = metrics.counter(
                    "roost_app_payloads_total", "Events, commands and interactions for Slack apps, by result.",
                    labels: ["result": status.rawValue])
                return (status, counter)
            })
    }

    package func send(_ payload: AppPayload, to bot: UserID) async -> AppAnswer {
        let answer =
            if let app = self.chat.directory.accounts.runningApp(bot) {
                if let url = payload.url(in: app.settings) {
                    await self.post(payload, to: url, of: bot)
                } else {
                    await self.socketMode.send(Envelope(payload), to: bot)
                }
            } else {
                AppAnswer.disabled
            }
        self.counters[answer.status]?.increment()
        self.failures.record(answer, to: payload, of: bot)
        return answer
    }

    package func isReachable(_ bot: UserID) async -> Bool {
        guard let app = self.chat.directory.accounts.runningApp(bot) else { return false }
        return app.settings.requestURL != nil ? true : await self.socketMode.isConnected(bot)
    }

    /// Ends the HTTP requests in flight. Later ones fail.
    package func shutdown() async {
        await self.events.shutdown()
        await self.interactions.shutdown()
    }

    private struct Withdrawn: Error {}

    private func post(_ payload: AppPayload, to url: String, of bot: UserID) async -> AppAnswer {
        let request = SignedRequest(payload)
        let start = ContinuousClock.now
        var withdrawal: AppAnswer?
        let sender = payload.isEvent ? self.events : self.interactions
        let outcome = await sender.send(request.body, to: url, answerBytesMax: AppAnswer.bodyBytesMax) {
            // The request may have waited for its turn, and the app may have changed meanwhile.
            guard let app = self.chat.directory.accounts.runningApp(bot), let secrets = app.secrets else {
                withdrawal = .disabled
                throw Withdrawn()
            }
            if payload.url(in: app.settings) != url {
                withdrawal = AppAnswer(.unreachable, "The app's URL changed before the request was sent.")
            } else if !payload.isEvent, start.duration(to: .now) > AppPayload.timeout {
                withdrawal = .busy
            }
            guard withdrawal == nil else { throw Withdrawn() }
            return request.headers(signedWith: secrets.signingSecret)
        }
        if let withdrawal { return withdrawal }
        if outcome.status != nil { return AppAnswer(outcome.isSuccess ? .acknowledged : .rejected, outcome) }
        let hasTimedOut = Duration.milliseconds(outcome.milliseconds) >= AppPayload.timeout
        return AppAnswer(hasTimedOut ? .unanswered : .unreachable, outcome)
    }
}

extension AppPayload {
    fileprivate var isEvent: Bool { if case .event = self { true } else { false } }

    /// nil in Socket Mode.
    fileprivate func url(in settings: AppSettings) -> String? {
        switch self {
        case .event: return settings.requestURL
        case .interaction: return settings.urlForInteractions
        case .suggestion: return settings.urlForSuggestions
        case .command(let fields):
            let name = fields.first { $0.name == "command" }?.value.trimmingPrefix("/") ?? ""
            return settings.url(forCommand: String(name))
        }
    }
}

extension AppAnswer {
    /// Room for the largest modal, with every character escaped.
    package static let bodyBytesMax = 512 << 10

    static let disabled = AppAnswer(.disabled, "The app is paused, or its secrets or its owner's rights were revoked.")
    static let busy = AppAnswer(.unreachable, "The app has too many unanswered requests.")
    static let notConnected = AppAnswer(.unreachable, "The app has no Socket Mode connection.")

    init(_ status: Status, _ failure: String, milliseconds: UInt32 = 0) {
        self.init(status, PostOutcome(status: nil, failure: failure, milliseconds: milliseconds))
    }
}
