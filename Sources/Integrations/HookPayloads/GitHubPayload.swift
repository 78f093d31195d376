import ClientProtocol

/// GitHub's events: who did what, with a link to it.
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
        case "pull_request_review": return Self.review(payload)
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
        if payload["review"] != nil { return "pull_request_review" }
        if payload["comment"] != nil { return "issue_comment" }
        if payload["alert"] != nil { return "dependabot_alert" }
        let names = [
            "pull_request", "discussion", "release", "workflow_job", "workflow_run", "check_run", "check_suite",
        ]
        if let name = names.first(where: { payload[$0] != nil }) { return name }
        return payload["issue"] != nil ? "issues" : ""
    }

    // MARK: Parts

    static func who(_ payload: JSONObject) -> String {
        let name = payload["sender", "login"]?.words ?? payload["pusher", "name"]?.words ?? "Somebody"
        return MarkdownWriting.bold(HookText.plainTitle(name))
    }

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
        if payload["deleted"]?.asBool == true { return "\(Self.who(payload)) deleted \(HookText.plainTitle(place))" }
        if commits.isEmpty, payload["created"]?.asBool == true {
            return "\(Self.who(payload)) created \(HookText.linkedTitle(place, payload["compare"]))"
        }
        return PushText(
            who: payload["sender", "login"]?.words ?? payload["pusher", "name"]?.words ?? "Somebody",
            repository: repository, ref: ref, commits: commits, count: commits.count, address: payload["compare"],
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
        let name = release?["name"]?.words ?? release?["tag_name"]?.words ?? ""
        return HookText.lines([
            "\(Self.who(payload)) released \(Self.place(payload)) \(HookText.linkedTitle(name, release?["html_url"]))",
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
        switch (payload["action"]?.asString, review?["state"]?.asString?.lowercased()) {
        case ("dismissed", _): did = "dismissed a review of"
        case ("edited", _): return nil
        case (_, "approved"): did = "approved"
        case (_, "changes_requested"): did = "requested changes on"
        default: did = "reviewed"
        }
        return HookText.lines(["\(Self.who(payload)) \(did) \(on)", HookText.quote(review?["body"]?.asString)])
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
