import JSON
import SlackFormat

/// Names a few alerts of one group by the labels that tell them apart.
struct AlertNames {
    /// Labels that say where an alert is, the most specific first.
    static let placeLabels = ["pod", "namespace", "host", "hostname", "node", "instance"]

    private static let labelsMax = 64
    private static let partsMax = 4

    /// The labels whose values make up a name.
    let labels: [String]
    /// Whether alerts differ only in the port.
    private let showsPorts: Bool

    init(_ alerts: [JSONValue]) {
        func values(_ label: String) -> [String] { alerts.map { Self.value(label, of: $0) ?? "" } }
        let hosts = values("instance").map(Self.host)
        self.showsPorts = Set(hosts).count < Set(values("instance")).count
        let all = alerts.flatMap { ($0["labels"]?.asObject?.members ?? []).prefix(Self.labelsMax).map(\.name) }
        var chosen: [String] = []
        var names = alerts.map { _ in [String]() }
        for label in Self.placeLabels + Set(all.filter { $0.utf8.count <= 200 }).sorted()
        where chosen.count < Self.partsMax {
            let longer = zip(names, values(label)).map { $0 + [$1] }
            guard label != "alertname", Set(longer).count > Set(names).count else { continue }
            chosen.append(label)
            names = longer
        }
        // Different rules are always named, and so is a host that the alerts share.
        if !chosen.contains(where: Self.placeLabels.contains),
            let place = Self.placeLabels.first(where: { values($0).contains { !$0.isEmpty } })
        {
            chosen.insert(place, at: 0)
        }
        self.labels = (Set(values("alertname")).count > 1 ? ["alertname"] : []) + chosen
    }

    /// Plain text; nil if the alert has none of the labels.
    func name(of alert: JSONValue) -> String? {
        let parts = self.labels.compactMap { label in
            Self.value(label, of: alert).map { label == "instance" && !self.showsPorts ? Self.host($0) : $0 }
        }
        return parts.isEmpty ? nil : parts.joined(separator: " ")
    }

    /// `db1` of `db1:9100`.
    static func host(_ instance: String) -> String {
        let parts = HookText.title(instance).split(separator: ":")
        return parts.count == 2 && parts[1].allSatisfy(\.isNumber) ? String(parts[0]) : HookText.title(instance)
    }

    private static func value(_ label: String, of alert: JSONValue) -> String? {
        let labels = alert["labels"]?.asObject?.members.prefix(Self.labelsMax)
        return labels?.first { $0.name.utf8.elementsEqual(label.utf8) }?.value.words.map { HookText.title($0) }
    }
}
