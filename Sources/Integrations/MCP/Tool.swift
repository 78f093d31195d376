import ChatModel
import ClientProtocol
import JSON

/// The tools as `tools/list` describes them. A model reads these texts, so they are its whole manual.
enum Tool: String, CaseIterable, Sendable {
    case listChannels = "list_channels"
    case readMessages = "read_messages"
    case searchMessages = "search_messages"
    case postMessage = "post_message"

    static let limitRange: ClosedRange<Int64> = 1...100
    static let limitDefault: Int64 = 30

    var scope: Scopes { self == .postMessage ? .write : .read }

    private struct Argument {
        let name: String
        let description: String
        var isRequired = false
        /// nil for a string.
        var range: ClosedRange<Int64>?

        static let channel = Self(
            name: "channel",
            description: "The channel's name or id, @username for a direct message, or a link to a message, "
                + "which means its thread.",
            isRequired: true)
    }

    private var title: String {
        switch self {
        case .listChannels: "List channels"
        case .readMessages: "Read messages"
        case .searchMessages: "Search messages"
        case .postMessage: "Post a message"
        }
    }

    private var description: String {
        let format =
            "Each line is one message: its id, time, author and text. Line breaks in a text are shown as \\n. "
            + "An author from outside the organization is marked (guest)."
        return switch self {
        case .listChannels:
            "List the public channels, and the private channels and direct messages that you are in. "
                + "Each line has an id, a name and a topic. You can post only where you are a member."
        case .readMessages:
            "Read the latest messages of a channel, or of one of its threads, oldest first. \(format)"
        case .searchMessages:
            "Search the messages that you can read, and the text files and PDFs that they carry. "
                + "Returns up to three exact matches, and the newest \(Self.limitDefault) matches. \(format)"
        case .postMessage: "Post a message in a channel or to a person, or reply in a thread. Returns the message's id."
        }
    }

    private var arguments: [Argument] {
        switch self {
        case .listChannels: [Argument(name: "query", description: "List only channels whose name starts with this.")]
        case .readMessages:
            [
                .channel,
                Argument(name: "thread", description: "The id of a message. Reads its thread instead of the channel."),
                Argument(name: "before", description: "The id of a message. Reads the messages before it."),
                Argument(
                    name: "limit", description: "The number of messages. Default: \(Self.limitDefault).",
                    range: Self.limitRange),
            ]
        case .searchMessages:
            [
                Argument(
                    name: "query",
                    description: "Words that must all occur. Also takes \"a phrase\", -excluded, and the filters "
                        + "from:@user, to:@user, with:@user, mentions:@user, in:#channel, has:link|file|image|pin|reaction, "
                        + "is:thread|dm|saved|bot, and before:, after: or on: with YYYY-MM-DD, yesterday or a month. "
                        + "A dash negates a filter, as in -from:@user.",
                    isRequired: true)
            ]
        case .postMessage:
            [
                .channel,
                Argument(name: "text", description: "Markdown. @username notifies that person.", isRequired: true),
                Argument(name: "thread", description: "The id of a message. Replies in its thread."),
            ]
        }
    }

    /// A misspelled argument is an error: ignoring it could post a reply in the channel instead of the thread.
    func checkNames(of given: JSONObject) throws(Problem) {
        let names = self.arguments.map(\.name)
        guard let unknown = given.members.first(where: { !names.contains($0.name) }) else { return }
        let violation = Violation.notAllowedField(
            "is not an argument of \(self.rawValue), which takes \(names.joined(separator: ", "))")
        throw Problem([FieldError(field: String(unknown.name.unicodeScalars.prefix(64)), violation)])
    }

    func describe(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.field("name", self.rawValue)
        writer.field("title", self.title)
        writer.field("description", self.description)
        writer.key("inputSchema")
        self.writeSchema(to: &writer)
        writer.key("annotations")
        writer.beginObject()
        writer.field("readOnlyHint", self.scope == .read)
        writer.field("destructiveHint", false)
        writer.endObject()
        writer.endObject()
    }

    private func writeSchema(to writer: inout JSONWriter) {
        writer.beginObject()
        writer.field("type", "object")
        writer.key("properties")
        writer.beginObject()
        for argument in self.arguments {
            writer.key(argument.name)
            writer.beginObject()
            writer.field("type", argument.range == nil ? "string" : "integer")
            writer.field("description", argument.description)
            if let range = argument.range {
                writer.field("minimum", range.lowerBound)
                writer.field("maximum", range.upperBound)
            }
            writer.endObject()
        }
        writer.endObject()
        writer.key("required")
        writer.value(.array(self.arguments.filter(\.isRequired).map { .string($0.name) }))
        writer.field("additionalProperties", false)
        writer.endObject()
    }
}
