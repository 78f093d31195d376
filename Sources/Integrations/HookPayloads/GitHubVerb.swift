import ClientProtocol

/// What GitHub calls an action, as people say it.
enum GitHubVerb {
    /// In the past, with the thing behind it. Most actions are such words already.
    private static let words = [
        "synchronize": "pushed to",
        "ready_for_review": "finished the draft of",
        "converted_to_draft": "made a draft again of",
        "review_requested": "asked for a review of",
        "review_request_removed": "took back the review request of",
        "milestoned": "set the milestone of",
        "demilestoned": "removed the milestone of",
        "auto_merge_enabled": "turned auto-merge on for",
        "auto_merge_disabled": "turned auto-merge off for",
        "enqueued": "put into the merge queue",
        "dequeued": "took out of the merge queue",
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
        default: detail = nil
        }
        return detail?.words.map { " (\(HookText.plainTitle($0)))" } ?? ""
    }
}
