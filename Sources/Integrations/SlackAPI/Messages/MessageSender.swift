import ChatModel
import ClientProtocol
import JSON

/// The name and icon that a message shows in place of its author's. They are stored as its first attachment.
enum MessageSender {
    private static let type = "sender"
    private static let iconBytesMax = 1_024

    /// From `username`, `icon_emoji` and `icon_url`. A name that no person may have is ignored.
    static func attachment(for arguments: SlackArguments) -> JSONObject? {
        let name = arguments.text("username")
            .map { TextRule.displayName.normal($0.prefix(bytes: FormLimits.displayNameBytesMax)) }
            .flatMap { $0.isEmpty || TextRule.displayName.complaint(about: $0) != nil ? nil : $0 }
        let icon = (arguments.text("icon_emoji") ?? arguments.text("icon_url"))
            .flatMap { $0.utf8.count <= Self.iconBytesMax ? $0 : nil }
        guard name != nil || icon != nil else { return nil }
        return JSONObject(fields: ["icon": icon, "name": name, "type": Self.type])
    }

    /// Only for a bot's message: anybody can write such an attachment.
    static func stored(in content: MessageContent) -> JSONObject? {
        // The JSON is canonical, so its start spares most messages the parsing.
        guard ["[{\"icon\":", "[{\"name\":"].contains(where: { content.attachments.utf8.starts(with: $0.utf8) }),
            let all = try? JSONValue(parsing: content.attachments, limits: JSONObject.storedLimits),
            let first = all.asArray?.first?.asObject
        else { return nil }
        return first["type"]?.asString == Self.type ? first : nil
    }

    /// Those of Slack's message object.
    static func fields(of sender: JSONObject) -> JSONObject {
        let icons = sender["icon"]?.asString.map {
            $0.hasPrefix("http") ? JSONObject(fields: ["image_48": $0]) : JSONObject(fields: ["emoji": $0])
        }
        return JSONObject(fields: ["username": sender["name"], "icons": icons])
    }
}
