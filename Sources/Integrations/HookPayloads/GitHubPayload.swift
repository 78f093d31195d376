import JSON
import Markdown
import SlackFormat

/// GitHub's events, and their variants in Gitea and Forgejo: who did what, with a link to it.
enum GitHubPayload {
    /// - Returns: nil for steps on the way to a result, which nobody reads.
    static func text(_ payload: JSONObject, event: String?) -> String? {
        let event = event ?? Self.event(of: payload)
        switch event {
        case "ping": return "Webhook for \(Self.place(payload)) is connected."
        case "push": return Self.push(payload)
        case "create", "delete": return Self.ref(payload, event)
        case "pull_request": return Self.pullRequest(payload)
        case "issues": return Self.issue(payload)
        case "issue_comment", "pull_request_review_comment", "commit_comment", "discussion_comment":
            return Self.comment(payload)
        case "pull_request_review", "pull_request_approved", "pull_request_rejected": return Self.review(payload)
        case "pull_request_comment":
            return payload["review"]?.asObject == nil ? Self.comment(payload) : Self.review(payload)
        case "wiki": return GitHubNews.giteaWiki(payload)
        case "discussion": return Self.discussion(payload)
        case "release": return Self.release(payload)
        case "workflow_run", "workflow_job", "check_run", "check_suite":
            return GitHubRun(payload, event).text
        case "status", "deployment_status": return GitHubRun.status(payload)
        case "dependabot_alert", "code_scanning_alert", "secret_scanning_alert": return GitHubNews.alert(payload, event)
        case "gollum": return GitHubNews.wiki(payload)
        case "page_build": return GitHubNews.pages(payload)
        // Their results follow.
        case "deployment", "merge_group", "workflow_dispatch": return nil
        case "fork": return "\(Self.who(payload)) forked \(Self.place(payload))"
        case "star", "watch":
            return payload["action"]?.asString == "deleted"
                ? nil : "\(Self.who(payload)) starred \(Self.place(payload))"
        default: return GitHubNews.other(payload, event)
        }
    }

    /// For senders that leave `X-GitHub-Event` out.
    private static func event(of payload: JSONObject) -> String {
        if payload["zen"] != nil { return "ping" }
        if payload["commits"] != nil, payload["ref"] != nil { return "push" }
        if payload["review"]?.asObject != nil { return "pull_request_review" }
        if payload["comment"] != nil { return "issue_comment" }
        if payload["alert"] != nil { return "dependabot_alert" }
        let names = [
            "pull_request", "discussion", "release", "workflow_job", "workflow_run", "check_run", "check_suite",
        ]
        if let name = names.first(where: { payload[$0] != nil }) { return name }
        return payload["issue"] != nil ? "issues" : ""
    }

    // MARK: Parts

    private static func name(_ payload: JSONObject) -> String {
        payload["sender", "login"]?.words ?? payload["sender", "username"]?.words ?? payload["pusher", "name"]?.words
            ?? "Somebody"
    }

    static func who(_ payload: JSONObject) -> String { MarkdownWriting.bold(HookText.plainTitle(Self.name(payload))) }

    /// The repository, else the organisation.
    static func place(_ payload: JSONObject) -> String {
        let name = payload["repository", "full_name"]?.words ?? payload["organization", "login"]?.words
        return name.map { HookText.plainTitle($0) } ?? "GitHub"
    }

    /// `#412 Its title`, as a link.
    private static func numbered(_ item: JSONValue?, _ address: JSONValue? = nil) -> String {
        let number = item?["number"]?.whole.map { "#\($0) " } ?? ""
        return HookText.linkedTitle(number + (item?["title"]?.asString ?? ""), address ?? item?["html_url"])
    }

    // MARK: Code

    private static func push(_ payload: JSONObject) -> String {
        let ref = payload["ref"]?.asString ?? ""
        let repository = payload["repository", "name"]?.words ?? "a repository"
        let commits = payload["commits"]?.asArray ?? []
        let place = "\(PushText.kind(of: ref)) \(repository):\(PushText.name(of: ref))"
        if payload["deleted"]?.asBool == true || PushText.isAbsent(payload["after"]) {
            return "\(Self.who(payload)) deleted \(HookText.plainTitle(place))"
        }
        let address = payload["compare"] ?? payload["compare_url"]
        let isNew = payload["created"]?.asBool == true || PushText.isAbsent(payload["before"])
        if PushText.kind(of: ref) == "tag" || commits.isEmpty && isNew {
            return "\(Self.who(payload)) \(isNew ? "created" : "pushed") \(HookText.linkedTitle(place, address))"
        }
        // Gitea, Forgejo and Gogs list only the newest commits, and those in reverse order.
        let isNewestFirst = payload["compare_url"] != nil && commits.last?["id"] != payload["after"] ?? .null
        return PushText(
            who: Self.name(payload), repository: repository, ref: ref,
            commits: isNewestFirst ? commits.reversed() : commits,
            count: max(Int(clamping: payload["total_commits"]?.whole ?? 0), commits.count), address: address,
            isForced: payload["forced"]?.asBool == true
        ).text
    }

    private static func ref(_ payload: JSONObject, _ event: String) -> String {
        let kind = payload["ref_type"]?.words ?? "branch"
        let ref = PushText.name(of: payload["ref"]?.words ?? "")
        let name = "\(kind) \(payload["repository", "name"]?.words ?? ""):\(ref)"
        return "\(Self.who(payload)) \(event)d \(HookText.plainTitle(name))"
    }

    private static func release(_ payload: JSONObject) -> String? {
        // Each release is published once, and told of as created, released and edited too.
        let action = payload["action"]?.asString
        guard action == nil || action == "published" else { return nil }
        let release = payload["release"]
        guard release?["draft"]?.asBool != true else { return nil }
        let kind = release?["prerelease"]?.asBool == true ? " (pre-release)" : ""
        let name = release?["name"]?.words ?? release?["tag_name"]?.words ?? ""
        return HookText.lines([
            "\(Self.who(payload)) released \(Self.place(payload)) \(HookText.linkedTitle(name, release?["html_url"]))\(kind)",
            HookText.quote(release?["body"]?.asString),
        ])
    }

    // MARK: Discussion

    private static func pullRequest(_ payload: JSONObject) -> String {
        let request = payload["pull_request"]
        let isMerged = payload["action"]?.asString == "closed" && request?["merged"]?.asBool == true
        let isNewDraft = payload["action"]?.asString == "opened" && request?["draft"]?.asBool == true
        let did = isMerged ? "merged" : GitHubVerb.text(payload) + (isNewDraft ? " draft" : "")
        let first = "\(Self.who(payload)) \(did) \(Self.numbered(request))\(GitHubVerb.detail(payload))"
        guard payload["action"]?.asString == "opened" else { return first }
        var facts: [String?] = []
        if let base = request?["base"]?["ref"]?.words, let head = request?["head"]?["ref"]?.words {
            facts.append(HookText.plainTitle("\(base) ← \(head)"))
        }
        if let added = request?["additions"]?.whole, let removed = request?["deletions"]?.whole {
            facts.append("+\(added) −\(removed)")
        }
        return HookText.lines([first, HookText.facts(facts), HookText.quote(request?["body"]?.asString)])
    }

    private static func issue(_ payload: JSONObject) -> String {
        let issue = payload["issue"]
        let isNew = payload["action"]?.asString == "opened"
        return HookText.lines([
            "\(Self.who(payload)) \(GitHubVerb.text(payload)) issue \(Self.numbered(issue))\(GitHubVerb.detail(payload))",
            isNew ? HookText.quote(issue?["body"]?.asString) : nil,
        ])
    }

    private static func comment(_ payload: JSONObject) -> String {
        let comment = payload["comment"]
        let subject = payload["issue"] ?? payload["pull_request"] ?? payload["discussion"]
        let commit = comment?["commit_id"]?.words.map { "commit \($0.prefix(7))" } ?? "something"
        let on =
            subject == nil
            ? HookText.linkedTitle(commit, comment?["html_url"]) : Self.numbered(subject, comment?["html_url"])
        switch payload["action"]?.asString {
        case nil, "created":
            return HookText.lines([
                "\(Self.who(payload)) commented on \(on)", HookText.quote(comment?["body"]?.asString),
            ])
        case .some: return "\(Self.who(payload)) \(GitHubVerb.text(payload)) a comment on \(on)"
        }
    }

    private static func review(_ payload: JSONObject) -> String? {
        let review = payload["review"]
        let on = Self.numbered(payload["pull_request"], review?["html_url"])
        let did: String
        switch (payload["action"]?.asString, (review?["state"] ?? review?["type"])?.asString?.lowercased()) {
        case ("dismissed", _): did = "dismissed a review of"
        case ("edited", _): return nil
        case (_, "approved"), (_, "pull_request_review_approved"): did = "approved"
        case (_, "changes_requested"), (_, "pull_request_review_rejected"): did = "requested changes on"
        default: did = "reviewed"
        }
        return HookText.lines([
            "\(Self.who(payload)) \(did) \(on)", HookText.quote((review?["body"] ?? review?["content"])?.asString),
        ])
    }

    private static func discussion(_ payload: JSONObject) -> String {
        let discussion = payload["discussion"]
        let isNew = payload["action"]?.asString == "created"
        return HookText.lines([
            "\(Self.who(payload)) \(isNew ? "started" : GitHubVerb.text(payload)) discussion \(Self.numbered(discussion))",
            isNew ? HookText.quote(discussion?["body"]?.asString) : nil,
        ])
    }
}
