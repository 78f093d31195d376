import ChatModel
import ChatService
import ClusterModel
import JSON

/// Sends payloads to apps from any node, by signed HTTP or in Socket Mode. Thread-safe.
package protocol AppTransport: Sendable {
    /// Sends one payload, once, and waits for the acknowledgement.
    ///
    /// The app's settings in this node's directory decide where it goes. Nothing is sent to an app whose bot or owner has
    /// lost its rights.
    func send(_ payload: AppPayload, to bot: UserID) async -> AppAnswer

    /// Whether the app has a request URL, or a Socket Mode connection to some node.
    func isReachable(_ bot: UserID) async -> Bool
}

/// What an app is sent. The transport adds the encoding, the signature and the envelope.
package enum AppPayload: Sendable {
    /// An `event_callback` object as JSON.
    case event([UInt8], retry: AppRetry? = nil)
    /// The fields of a slash command, in order.
    case command([(name: String, value: String)])
    /// An object such as `block_actions`, `view_submission` or `shortcut` as JSON.
    case interaction([UInt8])
    /// A `block_suggestion` object as JSON. A manifest can give these a URL of their own.
    case suggestion([UInt8])

    /// How long an app has to acknowledge.
    package static let timeout = Duration.seconds(3)
}

/// Why an event is sent again.
package struct AppRetry: Sendable, Hashable {
    /// 1 for the first retry.
    package let number: Int
    /// Slack's word for how the previous attempt failed, such as `http_timeout`, `connection_failed` or `http_error`.
    package let reason: String

    package init(number: Int, reason: String) {
        self.number = number
        self.reason = reason
    }
}

package struct AppAnswer: Sendable, Hashable {
    package enum Status: String, Sendable, Hashable, CaseIterable {
        /// A 2xx response, or an acknowledgement in Socket Mode.
        case acknowledged
        /// Another HTTP status. Bolt answers 404 if it has no listener.
        case rejected
        /// A Socket Mode app has read the envelope and is alive, but did not acknowledge it. Bolt does that if it has no
        /// listener.
        case ignored
        /// The app may have the payload, but did not acknowledge it in time or closed the connection.
        case unanswered
        /// There is no Socket Mode connection, or the request failed.
        case unreachable
        /// Nothing was sent: the bot is no app, has lost its rights, or has no URL for this kind of payload.
        case disabled
    }

    package let status: Status
    /// For the log of deliveries. An acknowledgement in Socket Mode is a 200 whose body is the envelope's `payload`.
    package let outcome: PostOutcome

    package init(_ status: Status, _ outcome: PostOutcome) {
        self.status = status
        self.outcome = outcome
    }

    package var isAcknowledged: Bool { self.status == .acknowledged }

    /// The body of an acknowledgement. Plain text becomes `{"text": …}`, and an empty body is nil.
    package var body: JSONObject? {
        guard self.isAcknowledged, self.outcome.isAnswerComplete else { return nil }
        let parsed = try? JSONValue(parsing: self.outcome.answer)
        if let object = parsed?.asObject { return object.members.isEmpty ? nil : object }
        let text = parsed?.asString ?? String(decoding: self.outcome.answer, as: UTF8.self)
        guard parsed != .null, !text.allSatisfy(\.isWhitespace) else { return nil }
        return JSONObject([.init(name: "text", value: .string(text))])
    }

    /// Why the app did not acknowledge, in a sentence for its owner; nil if it did.
    package var failure: String? {
        guard !self.isAcknowledged else { return nil }
        return self.outcome.failure ?? "The app responded with status \(self.outcome.status ?? 0)."
    }
}
