import ClientProtocol

// Tools whose payloads say that something is wrong, each with its own fields.

enum SentryPayload {
    static func text(_ payload: JSONObject) -> String? {
        if let event = payload["data", "event"] ?? payload["data", "error"] {
            let environment = event["tags"]?.asArray?.first { $0.asArray?.first?.asString == "environment" }
            return Self.text(
                event["title"]?.words, event["web_url"],
                [event["culprit"]?.words, environment?.asArray?.last?.words], isOver: false)
        }
        if let issue = payload["data", "issue"] {
            let title = [issue["shortId"]?.words, issue["title"]?.words].compactMap { $0 }.joined(separator: " ")
            let action = payload["action"]?.words
            let state = action == "created" ? nil : action
            return Self.text(
                title, issue["web_url"] ?? issue["permalink"], [state, issue["culprit"]?.words],
                isOver: action == "resolved" || action == "archived" || action == "ignored")
        }
        if let alert = payload["data", "metric_alert"] {
            return Self.text(
                payload["data", "description_title"]?.words ?? alert["title"]?.words, payload["data", "web_url"],
                [payload["data", "description_text"]?.words], isOver: payload["action"]?.asString == "resolved")
        }
        if let comment = payload["data", "comment"]?.words {
            let who = HookText.plainTitle(payload["actor", "name"]?.words ?? "Somebody")
            return HookText.lines(["\(MarkdownWriting.bold(who)) commented in Sentry", HookText.quote(comment)])
        }
        return "Sentry: \(HookText.plainTitle(payload["action"]?.words ?? "event"))"
    }

    private static func text(_ title: String?, _ address: JSONValue?, _ facts: [String?], isOver: Bool) -> String {
        let link = MarkdownWriting.bold(HookText.linkedTitle(title ?? "An error", address))
        let facts = facts.compactMap { $0 }.map { HookText.plainTitle($0) }.joined(separator: ", ")
        return HookText.lines(["\(isOver ? "🟢" : "🔴") \(link)", facts])
    }
}

enum PagerDutyPayload {
    static func text(_ payload: JSONObject) -> String? {
        let kind = payload["event", "event_type"]?.words ?? ""
        let data = payload["event", "data"]
        if kind.hasPrefix("pagey.") { return "PagerDuty webhook is connected." }
        let incident = data?["incident"] ?? data
        let number = incident?["number"]?.whole.map { "#\($0) " } ?? ""
        let title = number + (incident?["title"]?.words ?? incident?["summary"]?.words ?? "Incident")
        let link = MarkdownWriting.bold(HookText.linkedTitle(title, incident?["html_url"]))
        let action = kind.split(separator: ".").last.map { String($0).replacing("_", with: " ") } ?? ""
        let light = action == "resolved" ? "🟢" : action == "triggered" || action == "reopened" ? "🔴" : "🟡"
        let agent = payload["event", "agent", "summary"]?.words.map { " by \(HookText.plainTitle($0))" } ?? ""
        let people = (data?["assignees"]?.asArray ?? []).prefix(5).compactMap { $0["summary"]?.words }
        let facts = [
            data?["service"]?["summary"]?.words.map { "service \(HookText.plainTitle($0))" },
            people.isEmpty ? nil : "assigned \(HookText.plainTitle(people.joined(separator: ", ")))",
        ]
        return HookText.lines([
            "\(light) \(link)\(action == "triggered" ? "" : " \(HookText.plainTitle(action))\(agent)")",
            facts.compactMap { $0 }.joined(separator: ", "),
            // A note, or an update for those who wait.
            HookText.quote((data?["content"] ?? data?["message"])?.asString),
        ])
    }
}

enum UptimeKumaPayload {
    static func text(_ payload: JSONObject) -> String? {
        let message = payload["msg"]?.words
        guard let beat = payload["heartbeat"]?.asObject, let name = payload["monitor", "name"]?.words else {
            return message.map { HookText.plainTitle($0) }
        }
        let title = MarkdownWriting.bold(HookText.linkedTitle(name, payload["monitor", "url"]))
        let reason = beat["msg"]?.words.map { HookText.plainTitle($0) }
        switch beat["status"]?.whole {
        case 1:
            let time = HookText.duration(from: beat["lastDownTime"], to: beat["time"]).map { " after \($0)" } ?? ""
            return HookText.lines(["🟢 \(title) up again\(time)", beat["ping"]?.label.map { "\($0) ms" }])
        case 0: return HookText.lines(["🔴 \(title) is down", reason])
        default: return HookText.lines(["🟡 \(title)", reason])
        }
    }
}
