import JSON
import Markdown
import SlackFormat

/// A push as GitHub, Gitea and GitLab report it.
struct PushText {
    let who: String
    /// Without its owner.
    let repository: String
    /// `refs/heads/main`, `refs/tags/v1`.
    let ref: String
    /// The oldest first; perhaps not all.
    let commits: [JSONValue]
    let count: Int
    let address: JSONValue?
    let isForced: Bool

    private static let titlesMax = 5

    var text: String {
        let who = MarkdownWriting.bold(HookText.plainTitle(self.who))
        let place = "\(self.repository):\(Self.name(of: self.ref))"
        let verb = self.isForced ? "force-pushed" : "pushed"
        guard self.count != 1 || self.commits.count != 1 else {
            let commit = self.commits[0]
            let title = HookText.linkedTitle(commit["message"]?.asString ?? "a commit", commit["url"] ?? self.address)
            return "\(who) \(verb) to \(HookText.plainTitle(place)): \(title)"
        }
        // A branch that was set back has no new commits.
        guard self.count > 0 else { return "\(who) \(verb) to \(HookText.linkedTitle(place, self.address))" }
        let first =
            "\(who) \(verb) \(HookText.count(self.count, "commit")) to \(HookText.linkedTitle(place, self.address))"
        let newest = self.commits.suffix(Self.titlesMax).reversed()
        let titles = newest.map { "- " + HookText.plainTitle($0["message"]?.asString ?? "") }
        let others = self.count - titles.count
        return HookText.lines([first] + titles + [others > 0 && !titles.isEmpty ? "and \(others) more" : nil])
    }

    /// `main` of `refs/heads/main`.
    static func name(of ref: String) -> String {
        for start in ["refs/heads/", "refs/tags/"] where ref.hasPrefix(start) {
            return String(ref.dropFirst(start.count))
        }
        return ref
    }

    /// Git writes zeros for the old commit of a new ref, and for the new commit of a deleted one.
    static func isAbsent(_ commit: JSONValue?) -> Bool { commit?.words?.allSatisfy { $0 == "0" } ?? false }

    static func kind(of ref: String) -> String { ref.hasPrefix("refs/tags/") ? "tag" : "branch" }
}
