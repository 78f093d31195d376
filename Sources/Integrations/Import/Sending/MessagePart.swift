import ChatModel
import Markdown
import SlackFormat

/// One message in Roost. A record with too much text or too many files has several.
struct MessagePart: Sendable {
    var post: HookPost
    /// Files whose bytes may be available.
    var files: [ExportFile] = []

    /// The number of parts never depends on whether an upload succeeds, because a later run must count the same parts.
    ///
    /// - Parameter missing: files that are known to be unavailable.
    static func split(_ post: HookPost, files: [ExportFile], missing: [ExportFile]) -> [MessagePart] {
        var post = post
        if NameText.isBlank(post.text) { post.text = "" }
        for file in missing { post.appendLine(Self.note(for: file)) }
        var parts = post.text.isEmpty ? [] : Self.pieces(of: post).map { MessagePart(post: $0) }
        for batch in files.batches(of: MessageContent.filesMax) {
            let notesSize = batch.reduce(0) { $0 + 1 + Self.note(for: $1).utf8.count }
            let fits = parts.last.map {
                $0.files.isEmpty && $0.post.text.utf8.count + notesSize <= MessageContent.textBytesMax
            }
            if fits != true { parts.append(MessagePart(post: HookPost(""))) }
            parts[parts.count - 1].files = Array(batch)
        }
        return parts
    }

    /// A text that fits stays exactly as it is.
    private static func pieces(of post: HookPost) -> [HookPost] {
        // Too short to reach any limit on links or formatting, as most texts are.
        guard post.text.utf8.count > 256 else { return [post] }
        let pieces = post.pieces()
        return pieces.count == 1 && post.text.utf8.count <= MessageContent.textBytesMax ? [post] : pieces
    }

    /// What the text says in place of a file.
    static func note(for file: ExportFile) -> String {
        (file.name.isEmpty ? "" : MarkdownWriting.plain(RepairedName.file(file.name)) + " ")
            + ImportedMessage.missingFileMark
    }
}

extension HookPost {
    mutating func appendLine(_ line: String) {
        self.text += self.text.isEmpty ? line : "\n" + line
    }
}
