import JSON
import SlackFormat

/// The labels of alerts as facts, such as `severity: page`.
enum AlertLabels {
    /// Labels that say how urgent an alert is. They come first, and are shown even where the alerts of a group differ.
    static let urgency = ["severity", "priority", "env", "environment", "cluster"]

    private static let readMax = 64
    private static let shownMax = 12
    private static let valuesMax = 4

    /// The labels that all alerts have with the same value, except the rule's name and internal ones.
    static func shared(by alerts: [JSONValue], except hidden: [String]) -> [String?] {
        let all = alerts.map(Self.labels)
        let shared = (all.first ?? [:]).filter { name, value in
            !hidden.contains(name) && all.allSatisfy { $0[name] == value }
        }
        let names =
            Self.urgency.filter { shared[$0] != nil } + shared.keys.filter { !Self.urgency.contains($0) }.sorted()
        let others = names.count - Self.shownMax
        return names.prefix(Self.shownMax).map { name in shared[name].map { Self.fact(name, [$0]) } }
            + [others > 0 ? HookText.count(others, "more label") : nil]
    }

    /// The labels of `urgency` in which the alerts differ.
    static func differing(among alerts: [JSONValue]) -> [String] {
        let all = alerts.map(Self.labels)
        return Self.urgency.filter { name in Set(all.map { $0[name] }).count > 1 }
    }

    /// Each of these labels with the values that the alerts have.
    static func facts(_ names: [String], of alerts: [JSONValue]) -> [String?] {
        let all = alerts.map(Self.labels)
        return names.map { name in
            let values = Set(all.compactMap { $0[name] }).sorted()
            let shown = values.count > Self.valuesMax ? Array(values.prefix(Self.valuesMax)) + ["…"] : values
            return values.isEmpty ? nil : Self.fact(name, shown)
        }
    }

    private static func fact(_ name: String, _ values: [String]) -> String {
        "\(HookText.plainTitle(name)): \(values.map(HookText.plainTitle).joined(separator: ", "))"
    }

    private static func labels(_ alert: JSONValue) -> [String: String] {
        var labels: [String: String] = [:]
        for member in (alert["labels"]?.asObject?.members ?? []).prefix(Self.readMax)
        where member.name.utf8.count <= 200 && !member.name.hasPrefix("__") {
            labels[member.name] = member.value.words.map { HookText.title($0) }
        }
        labels["alertname"] = nil
        labels["rulename"] = nil
        return labels
    }
}
