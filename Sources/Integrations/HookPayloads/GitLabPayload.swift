import JSON
import Markdown
import SlackFormat

/// GitLab's events about code and what is said of it, told by `object_kind`; those of groups and of a whole server may
/// have an `event_name` alone.
enum GitLabPayload {
    static func text(_ payload: JSONObject) -> String? {
        switch payload["object_kind"]?.words ?? payload["event_name"]?.words ?? "event" {
        case "push", "tag_push": Self.push(payload)
        case "merge_request": Self.changesNothing(payload) ? nil : Self.mergeRequest(payload)
        case "issue", "work_item": Self.changesNothing(payload) ? nil : Self.item(payload)
        case "note": Self.note(payload)
        case "pipeline": Self.pipeline(payload)
        case let kind:
            payload["object_kind"]?.words == nil
                ? GitLabNews.ofGroup(payload, kind) : GitLabNews.text(payload, kind)
        }
    }

    static func name(_ payload: JSONObject) -> String? {
        payload["user", "username"]?.words ?? payload["user", "name"]?.words ?? payload["user_username"]?.words
            ?? payload["user_name"]?.words
    }

    static func who(_ payload: JSONObject) -> String {
        MarkdownWriting.bold(HookText.plainTitle(Self.name(payload) ?? "Somebody"))
    }

    static func repository(_ payload: JSONObject) -> String {
        let path = payload["project", "path_with_namespace"]?.words ?? payload["project", "name"]?.words
        return path?.split(separator: "/").last.map(String.init) ?? payload["group", "group_name"]?.words ?? "a project"
    }

    private static func push(_ payload: JSONObject) -> String {
        let ref = payload["ref"]?.asString ?? ""
        let place = "\(PushText.kind(of: ref)) \(Self.repository(payload)):\(PushText.name(of: ref))"
        let commits = payload["commits"]?.asArray ?? []
        if PushText.isAbsent(payload["after"]) {
            return "\(Self.who(payload)) deleted \(HookText.plainTitle(place))"
        }
        let count = max(Int(clamping: payload["total_commits_count"]?.whole ?? 0), commits.count)
        // A tag's event lists the commit that it points to, which is not new.
        let isNew = payload["before"] == nil || PushText.isAbsent(payload["before"])
        if PushText.kind(of: ref) == "tag" || count == 0 && isNew {
            return "\(Self.who(payload)) \(isNew ? "created" : "pushed") \(HookText.plainTitle(place))"
        }
        let web = payload["project", "web_url"]?.asString ?? ""
        return PushText(
            who: Self.name(payload) ?? "Somebody",
            repository: Self.repository(payload), ref: ref, commits: commits, count: count,
            address: .string("\(web)/-/commits/\(PushText.name(of: ref))"), isForced: false
        ).text
    }

    private static func mergeRequest(_ payload: JSONObject) -> String {
        let request = payload["object_attributes"]
        var title = request?["title"]?.words ?? ""
        let isDraft = request?["draft"]?.asBool == true || title.hasPrefix("Draft: ")
        if title.hasPrefix("Draft: ") { title.removeFirst(7) }
        let number = request?["iid"]?.whole.map { "!\($0) " } ?? ""
        let action = Self.action(request)
        let did = action == "update" ? Self.update(payload) : Self.verb(action)
        let first =
            "\(Self.who(payload)) \(did) \(isDraft ? "draft " : "")\(HookText.linkedTitle(number + title, request?["url"]))"
        guard action == nil || action == "open", let target = request?["target_branch"]?.words,
            let source = request?["source_branch"]?.words
        else { return first }
        return HookText.lines([first, HookText.plainTitle("\(target) ← \(source)")])
    }

    /// A test event has only a state.
    private static func action(_ item: JSONValue?) -> String? {
        item?["action"]?.words ?? ["merged": "merge", "closed": "close"][item?["state"]?.words ?? ""]
    }

    private static let bookkeeping: Set = [
        "updated_at", "updated_by_id", "last_edited_at", "last_edited_by_id", "lock_version", "relative_position",
        "merge_status", "prepared_at",
    ]

    /// GitLab also reports an update when it has only touched the item.
    private static func changesNothing(_ payload: JSONObject) -> Bool {
        let item = payload["object_attributes"]
        guard item?["action"]?.asString == "update", item?["oldrev"]?.words == nil else { return false }
        return (payload["changes"]?.asObject?.members ?? []).allSatisfy { change in
            Self.bookkeeping.contains(change.name)
                || change.value["current"] != nil && change.value["current"] == change.value["previous"]
        }
    }

    private static func update(_ payload: JSONObject) -> String {
        if payload["object_attributes", "oldrev"]?.words != nil { return "pushed to" }
        return payload["changes", "draft", "current"]?.asBool == false ? "marked ready for review" : "updated"
    }

    static func verb(_ action: String?) -> String {
        switch action {
        case nil, "open": "opened"
        case "close": "closed"
        case "reopen": "reopened"
        case "update": "updated"
        case "merge": "merged"
        case "approved", "approval": "approved"
        case "unapproved", "unapproval": "revoked their approval of"
        case "create": "created"
        case "delete": "deleted"
        case let action?: HookText.plainTitle(action.replacing("_", with: " "))
        }
    }

    /// An issue, or an epic, a task and other kinds of work.
    private static func item(_ payload: JSONObject) -> String {
        let item = payload["object_attributes"]
        let kind = HookText.plainTitle(item?["type"]?.words?.lowercased() ?? "issue")
        let number = item?["iid"]?.whole.map { "#\($0) " } ?? ""
        let link = HookText.linkedTitle(number + (item?["title"]?.words ?? ""), item?["url"])
        return "\(Self.who(payload)) \(Self.verb(Self.action(item))) \(kind) \(link)"
    }

    private static func note(_ payload: JSONObject) -> String {
        let note = payload["object_attributes"]
        let on: String
        if let number = payload["merge_request", "iid"]?.whole {
            on = "!\(number)"
        } else if let number = payload["issue", "iid"]?.whole {
            on = "#\(number)"
        } else {
            on = payload["commit", "id"]?.words.map { "commit \($0.prefix(8))" } ?? "a snippet"
        }
        let did = note?["action"]?.asString == "update" ? "edited a comment" : "commented"
        return HookText.lines([
            "\(Self.who(payload)) \(did) on \(HookText.linkedTitle(on, note?["url"]))",
            HookText.quote(note?["note"]?.asString),
        ])
    }

    /// - Returns: nil for steps on the way to a result.
    static func result(_ status: JSONValue?) -> (sign: String, did: String)? {
        switch status?.asString {
        case "failed": ("❌", "failed")
        case "success": ("✅", "succeeded")
        case "canceled": ("⚪", "was cancelled")
        default: nil
        }
    }

    private static func pipeline(_ payload: JSONObject) -> String? {
        let pipeline = payload["object_attributes"]
        guard let (sign, did) = Self.result(pipeline?["status"]) else { return nil }
        let number = pipeline?["id"]?.whole.map { " #\($0)" } ?? ""
        let on = pipeline?["ref"]?.words.map { " on \($0)" } ?? ""
        let time =
            pipeline?["duration"]?.asDouble.flatMap { HookText.duration(seconds: $0) }.map { " after \($0)" } ?? ""
        let builds = (payload["builds"]?.asArray ?? []).filter { $0["status"]?.asString == "failed" }
        func names(_ mayFail: Bool) -> String {
            let all = builds.filter { ($0["allow_failure"]?.asBool == true) == mayFail }.compactMap {
                $0["name"]?.words
            }
            return all.prefix(5).map(HookText.plainTitle).joined(separator: ", ")
                + (all.count > 5 ? " and \(all.count - 5) more" : "")
        }
        let (failed, allowed) = (names(false), names(true))
        return HookText.lines([
            "\(sign) \(HookText.linkedTitle("Pipeline\(number) \(did)\(on)\(time)", pipeline?["url"]))",
            failed.isEmpty ? nil : "failed: \(failed)\(allowed.isEmpty ? "" : " (\(allowed) may fail)")",
        ])
    }
}
