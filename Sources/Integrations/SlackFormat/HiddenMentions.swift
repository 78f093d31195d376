import Markdown

/// The mentions in a `text` that is not shown, such as the one beside blocks.
///
/// A message notifies only those whom it names, so the names that it lacks become its first line.
enum HiddenMentions {
    /// - Parameter hidden: the hidden text as Markdown, and the context that read only it.
    /// - Returns: an empty string if `shown` already has them all.
    static func line(
        of hidden: (text: String, context: MrkdwnContext), missingIn shown: String, linksNames: Bool,
        _ context: inout MrkdwnContext
    ) -> String {
        var names: [String] = []
        if let call = hidden.context.call, call != context.call, context.call != .channel {
            context.add(call)
            names.append(call == .channel ? "channel" : "here")
        }
        let referenced = Set(hidden.context.mentioned)
        let present = Set(MentionText.words(shown).map(\.likeliest))
        for word in MentionText.words(hidden.text) {
            let reference = word.candidates.first(where: referenced.contains)
            guard let name = reference ?? (linksNames ? word.likeliest : nil) else { continue }
            if reference != nil { context.mention(name) }
            if !present.contains(name), !names.contains(name) { names.append(name) }
        }
        return names.map { "@" + $0 }.joined(separator: " ")
    }
}
