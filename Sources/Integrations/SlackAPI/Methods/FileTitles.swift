import ChatModel
import JSON
import Markdown
import SlackFormat

/// The titles that an app gives its uploads. A file has only a name, so each title that says more becomes a line of the message.
struct FileTitles {
    private static let lengthMax: Int = 250

    private let lines: [String]

    /// - Parameter files: in the order of the argument `files`.
    init(_ arguments: SlackArguments, of files: [FileRecord]) throws(SlackRefusal) {
        self.lines = zip(try arguments.json("files")?.asArray ?? [], files).compactMap { (item, file) -> String? in
            guard let given = item.printable.asObject?["title"]?.asString else { return nil }
            let title = HookText.title(
                given.split(whereSeparator: \.isNewline).joined(separator: " "), max: Self.lengthMax)
            // Slack's libraries send the name, or the path, if the program sets no title.
            let isName: Bool = ("/" + given).hasSuffix("/" + file.name) || file.name.hasPrefix(title + ".")
            return title.isEmpty || isName || title == arguments.text("initial_comment") ? nil : title
        }
    }

    func added(to draft: SlackDraft, _ call: SlackCall) async throws -> SlackDraft {
        guard !self.lines.isEmpty else { return draft }
        // People see the blocks of a message in place of its text.
        if !draft.blocks.all.isEmpty, let blocks = try call.arguments.json("blocks")?.asArray,
            blocks.count < MessageBlocks.countMax
        {
            let text = JSONObject(fields: ["type": "plain_text", "text": self.lines.joined(separator: "\n")])
            let section = JSONValue.object(JSONObject(fields: ["type": "section", "text": text]))
            return try await call.slack.draft(JSONObject(fields: ["blocks": JSONValue.array(blocks + [section])]))
        }
        var draft = draft
        let text: String = self.lines.map { MarkdownWriting.plain($0) }.joined(separator: "\n")
        if draft.blocks.all.isEmpty, draft.post.text.utf8.count + text.utf8.count < MessageContent.textBytesMax {
            draft.post.text += (draft.post.text.isEmpty ? "" : "\n") + text
        } else {
            draft.post.continuations.append(HookPost(text))
        }
        return draft
    }
}
