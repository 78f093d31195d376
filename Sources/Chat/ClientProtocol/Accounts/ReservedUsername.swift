import ChatModel
import Markdown

/// User names that mean somebody else to those who read them.
package enum ReservedUsername {
    /// What a message addresses many people by, and whom the product itself would speak as: nobody's.
    private static let forNobody: Set<String> = [
        "all", "channel", "everyone", "here", "moderator", "roost", "support", "system",
    ]
    /// For those whose account is made an administrator's: the first of a cluster, and whom an administrator invites so.
    private static let forAdministrators: Set<String> = ["admin", "administrator", "root"]

    /// - Returns: nil for a name that may be had.
    package static func complaint(about username: String) -> Violation? {
        // `@ada.` is Ada at the end of a sentence, and must not become somebody else.
        if let last = username.utf8.last, MentionText.isMark(last) {
            return .usernameEnd
        }
        return Self.forNobody.contains(username.lowercased()) ? .reserved : nil
    }

    /// - Returns: nil for a name that an account of `role` may have.
    package static func complaint(about username: String, of role: Role) -> Violation? {
        role != .admin && Self.forAdministrators.contains(username.lowercased())
            ? .reservedForAdministrators : nil
    }
}
