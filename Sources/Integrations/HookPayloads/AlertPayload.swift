import JSON
import Markdown
import SlackFormat

/// What Alertmanager's and Grafana's webhooks send: a group of alerts.
enum AlertPayload {
    /// A group of up to this many alerts has a line for each.
    private static let linesMax = 10
    /// The names that a larger group shows for each state.
    private static let namesMax = 2

    /// - Returns: nil for what is neither.
    static func text(_ payload: JSONObject) -> String? {
        guard let alerts = payload["alerts"]?.asArray, !alerts.isEmpty else { return Self.plain(payload) }
        let truncated = min(max(Int(clamping: payload["truncatedAlerts"]?.whole ?? 0), 0), 1_000_000)
        return alerts.count + truncated == 1 ? Self.one(alerts[0], payload) : Self.many(alerts, truncated, payload)
    }

    private static func isResolved(_ alert: JSONValue, group: JSONValue?) -> Bool {
        (alert["status"] ?? group)?.asString == "resolved"
    }

    private static func summary(_ annotations: JSONValue?) -> String? {
        annotations?["summary"]?.words ?? annotations?["message"]?.words ?? annotations?["description"]?.words
    }

    private static func resolution(_ alert: JSONValue) -> String {
        " resolved" + (HookText.duration(from: alert["startsAt"], to: alert["endsAt"]).map { " after \($0)" } ?? "")
    }

    private static func one(_ alert: JSONValue, _ payload: JSONObject) -> String {
        let labels = alert["labels"]
        let notes = alert["annotations"]
        let name = Self.rule(labels) ?? payload["title"]?.words ?? "Alert"
        let summary = Self.summary(notes)
        let isResolved = Self.isResolved(alert, group: payload["status"])
        let address = alert["generatorURL"]?.words == nil ? payload["externalURL"] : alert["generatorURL"]
        let title = MarkdownWriting.bold(HookText.linkedTitle(name, summary == nil ? address : nil))
        let first =
            (isResolved ? "🟢 \(title)\(Self.resolution(alert))" : "🔴 \(title)")
            + (summary.map { ": " + HookText.linkedTitle($0, address) } ?? "")
        func fact(_ label: String) -> String? { labels?[label]?.words.map { "\(label): \(HookText.plainTitle($0))" } }
        guard !isResolved else {
            let shown = HookText.title(summary ?? "")
            let unnamed = AlertNames.placeLabels.filter { label in
                labels?[label]?.words.map { !shown.contains(AlertNames.host($0)) } ?? false
            }
            let others = AlertLabels.shared(by: [alert], except: AlertNames.placeLabels + ["severity"])
            return HookText.lines([first, HookText.facts(unnamed.map(fact) + others)])
        }
        let description = notes?["description"]?.words.map { Self.beginning($0, droppingFirstLine: $0 == summary) }
        var facts = AlertNames.placeLabels.map(fact) + AlertLabels.shared(by: [alert], except: AlertNames.placeLabels)
        facts += Self.values(alert) + [Self.runbook(notes)]
        return HookText.lines([first, description, HookText.facts(facts), Self.links(alert)])
    }

    private static func many(_ alerts: [JSONValue], _ truncated: Int, _ payload: JSONObject) -> String {
        let status = payload["status"]
        let resolved = alerts.filter { Self.isResolved($0, group: status) }
        let firing = alerts.filter { !Self.isResolved($0, group: status) }
        // The sender does not say in which state the omitted alerts are. They count as the group's state.
        let isFiring = status?.asString.map { $0 != "resolved" } ?? !firing.isEmpty
        let states = [
            (word: "firing", alerts: firing, count: firing.count + (isFiring ? truncated : 0)),
            (word: "resolved", alerts: resolved, count: resolved.count + (isFiring ? 0 : truncated)),
        ].filter { $0.count > 0 }
        let name = Self.rule(payload["commonLabels"]) ?? payload["groupLabels", "alertname"]?.words ?? "Alerts"
        let title = MarkdownWriting.bold(HookText.linkedTitle(name, payload["externalURL"]))
        let hasFiring = states.first?.word == "firing"
        let head = "\(hasFiring ? "🔴" : "🟢") \(title): "
        let common = Self.summary(payload["commonAnnotations"])
        let runbook = hasFiring ? Self.runbook(payload["commonAnnotations"]) : nil
        let differing = AlertLabels.differing(among: alerts)
        // Omitted alerts may differ from the listed ones, so only the sender knows what all of them share.
        let commonLabels = JSONValue.object(
            JSONObject([.init(name: "labels", value: payload["commonLabels"] ?? .null)]))
        func shared(_ names: AlertNames) -> [String?] {
            // A shared instance that names no alert is that of an exporter.
            AlertLabels.shared(by: truncated > 0 ? [commonLabels] : alerts, except: names.labels + ["instance"])
        }
        guard alerts.count + truncated <= Self.linesMax else {
            let names = AlertNames(states.flatMap { $0.alerts.prefix(Self.namesMax) })
            let lists = states.map { state in
                let shown = state.alerts.prefix(Self.namesMax).compactMap { names.name(of: $0) }
                let others = state.count > shown.count ? " and \(state.count - shown.count) more" : ""
                let list = shown.map(HookText.plainTitle).joined(separator: ", ")
                return "\(state.count) \(state.word)" + (shown.isEmpty ? "" : ": \(list)\(others)")
            }
            let facts = HookText.facts(AlertLabels.facts(differing, of: hasFiring ? firing : resolved) + shared(names))
            let counts = head + lists.joined(separator: "\n🟢 ")
            return HookText.lines([counts, common.map(HookText.plainTitle), facts, runbook])
        }
        let names = AlertNames(alerts)
        let lines: [String?] = (firing + resolved).map { alert in
            let summary = Self.summary(alert["annotations"]).flatMap { $0 == common ? nil : $0 }
            let labels = AlertLabels.facts(differing.filter { !names.labels.contains($0) }, of: [alert])
            let isResolved = Self.isResolved(alert, group: status)
            return Self.line(alert, names.name(of: alert), summary, labels, isResolved: isResolved)
        }
        let counts = states.map { "\($0.count) \($0.word)" }.joined(separator: ", ")
        let omitted = truncated > 0 ? "and \(truncated) more" : nil
        let top: [String?] = [head + counts, common.map(HookText.plainTitle), HookText.facts(shared(names))]
        return HookText.lines(top + lines + [omitted, runbook])
    }

    private static func line(
        _ alert: JSONValue, _ name: String?, _ summary: String?, _ labels: [String?], isResolved: Bool
    ) -> String {
        let link = HookText.linkedTitle(name ?? summary ?? "Alert", alert["generatorURL"])
        let detail = name == nil ? nil : summary.map(HookText.plainTitle)
        let facts = HookText.facts([detail] + labels + (isResolved ? [] : Self.values(alert)))
        return (isResolved ? "🟢 \(link)\(Self.resolution(alert))" : "🔴 \(link)") + (facts.isEmpty ? "" : ": \(facts)")
    }

    /// A link, or the annotation as text if it is not a URL.
    private static func runbook(_ annotations: JSONValue?) -> String? {
        guard let place = annotations?["runbook_url"]?.words else { return nil }
        guard MarkdownWriting.address(place) != nil else { return "runbook: \(HookText.plainTitle(place))" }
        return MarkdownWriting.link("runbook", to: place)
    }

    /// Grafana's own alerts about a rule that has no data, or that failed, have the rule's name in another label.
    private static func rule(_ labels: JSONValue?) -> String? {
        guard let name = labels?["alertname"]?.words else { return nil }
        let state = ["DatasourceNoData": "no data", "DatasourceError": "error"][name]
        guard let state, let rule = labels?["rulename"]?.words else { return name }
        return "\(rule) (\(state))"
    }

    private static func beginning(_ text: String, droppingFirstLine: Bool = false) -> String {
        let lines = text.split(whereSeparator: \.isNewline).dropFirst(droppingFirstLine ? 1 : 0)
        let shown: [String?] = lines.prefix(Self.linesMax).map {
            MarkdownWriting.plain(HookText.title(String($0), max: 1_000), keepsCode: true)
        }
        return HookText.lines(shown + [lines.count > Self.linesMax ? "…" : nil])
    }

    // MARK: Grafana

    /// The values that the rule looked at; 0 and 1 are its own yes and no.
    private static func values(_ alert: JSONValue) -> [String?] {
        (alert["values"]?.asObject?.members ?? []).prefix(8).map { member in
            guard let value = member.value.asDouble, value != 0, value != 1 else { return nil }
            return "\(HookText.plainTitle(member.name)) = \(HookText.number(value))"
        }
    }

    private static func links(_ alert: JSONValue) -> String {
        HookText.facts(
            [("dashboard", "dashboardURL"), ("panel", "panelURL"), ("silence", "silenceURL")].map { name, field in
                alert[field]?.words.map { MarkdownWriting.link(name, to: $0) }
            })
    }

    /// Grafana's messages without alerts, and those of its versions before 9.
    private static func plain(_ payload: JSONObject) -> String? {
        let title = payload["title"]?.words ?? payload["ruleName"]?.words
        let message = payload["message"]?.words
        let state = payload["state"]?.words ?? payload["status"]?.words
        guard title != nil || message != nil || state != nil else { return nil }
        let light =
            switch state?.lowercased() {
            case "ok", "resolved", "normal": "🟢"
            case "pending", "paused", "no_data", "nodata", "unknown": "🟡"
            default: "🔴"
            }
        let link = HookText.linkedTitle(title ?? state ?? "Alert", payload["ruleUrl"] ?? payload["externalURL"])
        return HookText.lines(["\(light) \(MarkdownWriting.bold(link))", message.map { Self.beginning($0) }])
    }
}
