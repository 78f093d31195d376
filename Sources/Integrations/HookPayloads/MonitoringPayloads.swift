// Tools whose payloads say that something is wrong, each with its own fields.

import JSON
import Markdown
import SlackFormat

enum SentryPayload {
    /// An integration's payload, or that of the older webhooks plugin.
    static func fits(_ payload: JSONObject) -> Bool {
        payload["installation"] != nil && payload["data"]?.asObject != nil
            || payload["project_name"] != nil && payload["event"]?.asObject != nil
    }

    static func text(_ payload: JSONObject) -> String? {
        let action = payload["action"]?.words
        if let event = payload["data", "event"] ?? payload["data", "error"] ?? payload["event"] {
            let tag = event["tags"]?.asArray?.first { $0.asArray?.first?.asString == "environment" }
            return Self.text(
                Self.light(level: event["level"] ?? payload["level"]),
                event["title"]?.words ?? payload["message"]?.words,
                event["web_url"] ?? payload["url"],
                [
                    (event["culprit"] ?? payload["culprit"])?.words,
                    tag?.asArray?.last?.words ?? event["environment"]?.words,
                ])
        }
        if let issue = payload["data", "issue"] { return Self.issue(issue, action, payload) }
        if let alert = payload["data", "metric_alert"] {
            return Self.text(
                action == "resolved" ? "🟢" : action == "warning" ? "🟡" : "🔴",
                payload["data", "description_title"]?.words ?? alert["title"]?.words, payload["data", "web_url"],
                [payload["data", "description_text"]?.words])
        }
        if let comment = payload["data", "comment"]?.words {
            let who = MarkdownWriting.bold(HookText.plainTitle(payload["actor", "name"]?.words ?? "Somebody"))
            if action == "deleted" { return "\(who) deleted a comment in Sentry" }
            let did = action == "updated" ? "edited a comment" : "commented"
            return HookText.lines(["\(who) \(did) in Sentry", HookText.quote(comment)])
        }
        if payload["data", "installation"] != nil {
            return "Sentry is \(action == "deleted" ? "disconnected" : "connected")."
        }
        return "Sentry: \(HookText.plainTitle(action ?? "event"))"
    }

    private static func issue(_ issue: JSONValue, _ action: String?, _ payload: JSONObject) -> String {
        let title = [issue["shortId"]?.words, issue["title"]?.words].compactMap { $0 }.joined(separator: " ")
        let person = payload["actor", "type"]?.asString == "user" ? payload["actor", "name"]?.words : nil
        let by = person.map { " by \($0)" } ?? ""
        let light: String
        let state: String?
        switch action {
        case nil, "created": (light, state) = (Self.light(level: issue["level"]), nil)
        case "resolved": (light, state) = ("🟢", "resolved" + by)
        // The error is still there.
        case "archived", "ignored": (light, state) = ("⚪", "archived" + by)
        case "assigned":
            (light, state) = ("🟡", "assigned" + (issue["assignedTo"]?["name"]?.words.map { " to \($0)" } ?? "") + by)
        case "unresolved":
            let cause = issue["substatus"]?.words
            (light, state) = ("🔴", cause == "regressed" || cause == "escalating" ? cause : "reopened" + by)
        case let action?: (light, state) = ("🟡", action + by)
        }
        let counts = [("count", "event"), ("userCount", "user")].map { field, noun in
            issue[field]?.whole.flatMap { $0 > 1 ? HookText.count(Int(clamping: $0), noun) : nil }
        }
        return Self.text(
            light, title, issue["web_url"] ?? issue["permalink"], [state, issue["culprit"]?.words] + counts)
    }

    private static func light(level: JSONValue?) -> String {
        switch level?.asString {
        case "warning": "🟡"
        case "info", "debug": "ℹ️"
        default: "🔴"
        }
    }

    private static func text(_ light: String, _ title: String?, _ address: JSONValue?, _ facts: [String?]) -> String {
        let link = MarkdownWriting.bold(HookText.linkedTitle(title ?? "An error", address))
        let facts = facts.compactMap { $0 }.map { HookText.plainTitle($0) }.joined(separator: ", ")
        return HookText.lines(["\(light) \(link)", facts])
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
        let action = kind.split(separator: ".").dropFirst().joined(separator: " ").replacing("_", with: " ")
        let isUnattended = ["triggered", "reopened", "unacknowledged", "escalated"].contains(action)
        let light = action == "resolved" ? "🟢" : isUnattended ? "🔴" : "🟡"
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
            return message.map { MarkdownWriting.plain($0.replacing("\r\n", with: "\n"), keepsCode: true) }
        }
        let title = MarkdownWriting.bold(HookText.linkedTitle(name, payload["monitor", "url"]))
        let reason = beat["msg"]?.words.map { HookText.plainTitle($0) }
        switch beat["status"]?.whole {
        case 1:
            let time = HookText.duration(from: beat["lastDownTime"], to: beat["time"])
            let state = time.map { "up again after \($0)" } ?? "is up"
            return HookText.lines(["🟢 \(title) \(state)", beat["ping"]?.label.map { "\($0) ms" }])
        case 0: return HookText.lines(["🔴 \(title) is down", reason])
        case 2: return HookText.lines(["🟡 \(title) is pending", reason])
        case 3: return "⚪ \(title) is under maintenance"
        default: return HookText.lines(["🟡 \(title)", reason])
        }
    }
}
