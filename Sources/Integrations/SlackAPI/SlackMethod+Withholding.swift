import JSON

extension SlackMethod {
    private static let ownMessageFields: Set = [
        "type", "subtype", "ts", "thread_ts", "team", "user", "bot_id", "app_id", "bot_profile", "edited",
    ]
    private static let contentFields: Set = ["text", "blocks", "attachments", "metadata", "username", "icons"]
    private static let namingMethods: Set = ["conversations.create", "conversations.rename"]

    /// A response for a token without the scope `read`: channels and messages keep only their ids and what the call
    /// itself contained.
    package func withholdingStoredData(_ response: JSONObject, asked arguments: SlackArguments) -> JSONObject {
        func isGiven(_ name: String) -> Bool {
            (name == "text" ? [name, "markdown_text"] : [name]).contains {
                ![.null, .string("")].contains(arguments.object[$0] ?? .null)
            }
        }
        // An update keeps the parts of the old message that it does not name.
        let content = Self.contentFields.filter { self.name != "chat.update" || isGiven($0) }
        let channel: Set<String> = Self.namingMethods.contains(self.name) ? ["id", "name"] : ["id"]
        let shown = ["channel": channel, "message": Self.ownMessageFields.union(content)]
        let members = response.members.filter { $0.name != "text" || content.contains("text") }.map { member in
            guard let names = shown[member.name], let object = member.value.asObject else { return member }
            let rest = JSONObject(object.members.filter { names.contains($0.name) })
            return JSONObject.Member(name: member.name, value: .object(rest))
        }
        return JSONObject(members)
    }
}
