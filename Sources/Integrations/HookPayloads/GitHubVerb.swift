import JSON
import SlackFormat

/// What GitHub calls an action, as people say it.
enum GitHubVerb {
    /// In the past, with the thing behind it. Most actions are such words already.
    private static let words = [
        "synchronize": "pushed to",
        "synchronized": "pushed to",
        "label_updated": "changed the labels of",
        "label_cleared": "removed the labels of",
        "ready_for_review": "marked ready for review",
        "converted_to_draft": "converted to draft",
        "review_requested": "requested a review of",
        "review_request_removed": "withdrew a review request for",
        "milestoned": "set the milestone of",
        "demilestoned": "removed the milestone of",
        "auto_merge_enabled": "turned auto-merge on for",
        "auto_merge_disabled": "turned auto-merge off for",
        "enqueued": "queued for merging",
        "dequeued": "removed from the merge queue",
        "category_changed": "changed the category of",
        "answered": "marked an answer in",
        "unanswered": "removed the answer of",
    ]

    static func text(_ payload: JSONObject) -> String {
        let action = payload["action"]?.words ?? "updated"
        return Self.words[action] ?? HookText.plainTitle(action.replacing("_", with: " "))
    }

    /// Which label, and who was asked: ` (bug)`.
    static func detail(_ payload: JSONObject) -> String {
        let detail: JSONValue?
        switch payload["action"]?.asString {
        case "labeled", "unlabeled": detail = payload["label", "name"]
        case "assigned", "unassigned": detail = payload["assignee", "login"]
        case "milestoned", "demilestoned": detail = payload["milestone", "title"]
        case "review_requested", "review_request_removed":
            detail = payload["requested_reviewer", "login"] ?? payload["requested_team", "name"]
        case "closed":
            let reason = payload["issue", "state_reason"]?.words
            detail = reason == "completed" ? nil : reason.map { .string($0.replacing("_", with: " ")) }
        default: detail = nil
        }
        return detail?.words.map { " (\(HookText.plainTitle($0)))" } ?? ""
    }
}
