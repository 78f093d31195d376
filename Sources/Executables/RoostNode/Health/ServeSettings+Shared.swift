import ChatService
import SignOn

extension ServeSettings {
    /// The settings for which users must not notice which node serves them. A service's address may differ, so only
    /// its presence counts.
    var shared: [NodeHealth.Setting] {
        var values = Dictionary(self.rows) { first, _ in first }
        values["providers"] = self.providers.map(\.name).joined(separator: ",")
        let services = ["clamd", "mail-url", "turn-url", "apns-key-file", "fcm-credentials-file"]
        for name in services where values[name]?.isEmpty == false { values[name] = "set" }
        var names = [
            "file-size-max", "file-quota", "workspace-file-quota", "files-store", "tls-domain", "providers",
            "link-previews", "webhook-allow", "webhook-ports", "preview-allow",
        ]
        // Any of these nodes can become the writer, which expires the points beyond its own period.
        if self.backup.identity != nil { names.append("backup-keep") }
        return (names + services).map { name in
            let value = (values[name] ?? "").split(separator: ",").sorted().joined(separator: ",")
            return NodeHealth.Setting(
                "ROOST_" + name.uppercased().replacing("-", with: "_"), value.isEmpty ? "not set" : value)
        }
    }
}
