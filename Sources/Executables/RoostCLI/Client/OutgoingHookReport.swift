/// An outgoing webhook as `GET /v1/webhooks/outgoing` lists it.
struct OutgoingHookReport: Codable, Sendable {
    let id: String
    let name: String
    let url: String
    let events: [String]
    /// nil for all public channels.
    let channelIDs: [String]?
    let enabled: Bool
    let disabledReason: String?
    let createdBy: String
    let createdAt: String
    /// nil if the server is older or the caller does not manage all of the webhook's channels.
    let queue: Queue?

    struct Queue: Codable, Sendable {
        let queued: Int
        let inFlight: Int
        let retrying: Int
        let nextRetryAt: String?
        let throttledUntil: String?
        let throttleReason: String?
        let complete: Bool

        enum CodingKeys: String, CodingKey {
            case queued, retrying, complete
            case inFlight = "in_flight"
            case nextRetryAt = "next_retry_at"
            case throttledUntil = "throttled_until"
            case throttleReason = "throttle_reason"
        }

        var summary: String {
            var parts = [(self.queued, "queued"), (self.inFlight, "in flight"), (self.retrying, "retrying")]
                .filter { $0.0 > 0 }.map { "\($0.0) \($0.1)" }
            if let until = self.throttledUntil {
                let reason = self.throttleReason == "rate_limited" ? "rate limited" : "backing off"
                parts.append("\(reason) until \(LocalTime(until).time)")
            } else if let next = self.nextRetryAt {
                parts.append("next retry at \(LocalTime(next).time)")
            }
            if !self.complete { parts.append("a node did not report") }
            return parts.isEmpty ? "idle" : parts.joined(separator: ", ")
        }
    }

    enum CodingKeys: String, CodingKey {
        case id, name, url, events, enabled, queue
        case channelIDs = "channel_ids"
        case disabledReason = "disabled_reason"
        case createdBy = "created_by"
        case createdAt = "created_at"
    }

    /// A wider cell would push the columns behind it off the screen.
    private static let channelsShown = 3

    static func table(of hooks: [OutgoingHookReport], _ names: ChannelNames) -> TextTable {
        TextTable(
            header: ["ID", "NAME", "ADDRESS", "CHANNELS", "ENABLED", "QUEUE"],
            rows: hooks.map { hook in
                let state = hook.enabled ? "yes" : "no: \(hook.disabledReason ?? "no reason given")"
                return [hook.id, hook.name, hook.url, hook.channels(names), state, hook.queue?.summary ?? "-"].map(
                    \.visible)
            })
    }

    private func channels(_ names: ChannelNames) -> String {
        guard let channels = self.channelIDs else { return "all public" }
        let shown = channels.prefix(Self.channelsShown).map { names[$0] }.joined(separator: " ")
        let more = channels.count - Self.channelsShown
        return more > 0 ? "\(shown) and \(more) more" : shown
    }
}

extension CtlSession {
    func outgoingHooks() async throws -> [OutgoingHookReport] {
        struct Page: Decodable { let items: [OutgoingHookReport] }
        // All of them are one page.
        let page: Page = try await self.api.get("/v1/webhooks/outgoing", token: self.token)
        return page.items
    }
}

/// Names of channels by their ids. One without a name, or that the caller may not see, goes by its id.
struct ChannelNames: Sendable {
    private var names: [String: String] = [:]
    /// Each costs a request, of which a user has 300 in 10 s.
    private static let countMax = 100

    subscript(id: String) -> String { self.names[id] ?? id }

    mutating func learn(_ id: String, _ session: CtlSession) async throws {
        guard self.names[id] == nil, self.names.count < Self.countMax else { return }
        struct Channel: Decodable { let name: String? }
        do {
            let path = "/v1/channels/\(APIClient.escape(id))"
            let channel: Channel = try await session.api.get(path, token: session.token)
            self.names[id] = channel.name.flatMap { $0.isEmpty ? nil : "#\($0)" } ?? id
        } catch ClientFailure.refused(404, _, _) {
            self.names[id] = id
        }
    }
}
