import JSON
import Markdown
import SlackFormat

/// GitLab's events that tell what became of something, apart from code and what is said of it.
enum GitLabNews {
    /// - Returns: nil for steps on the way to a result, and for what is seen where it happened.
    static func text(_ payload: JSONObject, _ kind: String) -> String? {
        switch kind {
        // The pipeline tells the result of its jobs.
        case "build", "emoji": nil
        case "deployment": Self.deployment(payload)
        case "release": Self.release(payload)
        case "wiki_page": Self.wikiPage(payload)
        case "feature_flag": Self.featureFlag(payload)
        case "access_token": Self.accessToken(payload)
        case "vulnerability": Self.vulnerability(payload)
        default: Self.other(payload, kind)
        }
    }

    private static func place(_ payload: JSONObject) -> String {
        HookText.plainTitle(GitLabPayload.repository(payload))
    }

    private static func deployment(_ payload: JSONObject) -> String? {
        guard let result = GitLabPayload.result(payload["status"]) else { return nil }
        let name = MarkdownWriting.bold(HookText.plainTitle(payload["environment"]?.words ?? "an environment"))
        let title = HookText.linkedTitle(
            payload["commit_title"]?.words ?? payload["short_sha"]?.words ?? "open",
            payload["deployable_url"]?.words == nil ? payload["commit_url"] : payload["deployable_url"])
        return "\(result.sign) Deployment of \(Self.place(payload)) to \(name) \(result.did): \(title)"
    }

    private static func release(_ payload: JSONObject) -> String? {
        let name = payload["name"]?.words ?? payload["tag"]?.words ?? ""
        switch payload["action"]?.asString {
        case nil, "create":
            return HookText.lines([
                "Release \(HookText.linkedTitle(name, payload["url"])) of \(Self.place(payload))",
                HookText.quote(payload["description"]?.asString),
            ])
        case "delete": return "Release \(HookText.plainTitle(name)) of \(Self.place(payload)) was deleted"
        case .some: return nil
        }
    }

    private static func wikiPage(_ payload: JSONObject) -> String {
        let page = payload["object_attributes"]
        let verb = GitLabPayload.verb(page?["action"]?.words)
        let title = HookText.linkedTitle(page?["title"]?.words ?? "a page", page?["url"])
        return "\(GitLabPayload.who(payload)) \(verb) wiki page \(title) in \(Self.place(payload))"
    }

    private static func featureFlag(_ payload: JSONObject) -> String {
        let flag = payload["object_attributes"]
        let name = MarkdownWriting.bold(HookText.plainTitle(flag?["name"]?.words ?? "a feature"))
        let state = flag?["active"]?.asBool == true ? "on" : "off"
        return "\(GitLabPayload.who(payload)) turned \(name) \(state) in \(Self.place(payload))"
    }

    private static func accessToken(_ payload: JSONObject) -> String {
        let token = payload["object_attributes"]
        let name = MarkdownWriting.bold(HookText.plainTitle(token?["name"]?.words ?? ""))
        let end = token?["expires_at"]?.words.map { " expires on \(HookText.plainTitle($0))" } ?? " expires soon"
        return "⚠️ Access token \(name) of \(Self.place(payload))\(end)"
    }

    private static func vulnerability(_ payload: JSONObject) -> String {
        let item = payload["object_attributes"]
        let severity = item?["severity"]?.words.map { " (\($0))" } ?? ""
        let title = HookText.linkedTitle((item?["title"]?.words ?? "A vulnerability") + severity, item?["url"])
        let state = item?["state"]?.words ?? "detected"
        let isOver = state == "resolved" || state == "dismissed"
        return "\(isOver ? "🟢" : "⚠️") \(title): \(HookText.plainTitle(state.replacing("_", with: " ")))"
    }

    /// Milestones, and what GitLab has learned since.
    private static func other(_ payload: JSONObject, _ kind: String) -> String {
        let item = payload["object_attributes"]
        let title = item?["title"]?.words ?? item?["name"]?.words ?? payload["name"]?.words ?? ""
        let name = HookText.plainTitle(kind.replacing("_", with: " "))
        let link = title.isEmpty ? "" : " \(HookText.linkedTitle(title, item?["url"] ?? payload["url"]))"
        let action = (payload["action"] ?? item?["action"])?.words.map { " \(GitLabPayload.verb($0))" } ?? ""
        let who = GitLabPayload.name(payload).map { "\(MarkdownWriting.bold(HookText.plainTitle($0))): " } ?? ""
        return "\(who)\(name)\(link)\(action) in \(Self.place(payload))"
    }

    // MARK: Groups

    /// Who is in a group and what it holds: these events have an `event_name` and no `object_kind`.
    static func ofGroup(_ payload: JSONObject, _ event: String) -> String {
        let name = payload["group_name"]?.words ?? payload["project_name"]?.words ?? payload["parent_name"]?.words
        let place = HookText.plainTitle(name ?? "GitLab")
        let access = (payload["group_access"] ?? payload["access_level"] ?? payload["project_access"])?.words
        let role = access.map { " as \(HookText.plainTitle($0))" } ?? ""
        let path = payload["path_with_namespace"]?.words ?? payload["full_path"]?.words ?? payload["name"]?.words ?? ""
        switch event {
        case "user_add_to_group", "user_add_to_team": return "\(GitLabPayload.who(payload)) joined \(place)\(role)"
        case "user_update_for_group", "user_update_for_team":
            return "\(GitLabPayload.who(payload)) is now in \(place)\(role)"
        case "user_remove_from_group", "user_remove_from_team": return "\(GitLabPayload.who(payload)) left \(place)"
        case "user_access_request_to_group": return "\(GitLabPayload.who(payload)) asks to join \(place)"
        case "user_access_request_denied_for_group":
            return "\(GitLabPayload.who(payload)) was denied access to \(place)"
        case "project_create", "subgroup_create", "group_create":
            return "\(HookText.plainTitle(path)) was created on GitLab"
        case "project_destroy", "subgroup_destroy", "group_destroy":
            return "\(HookText.plainTitle(path)) was deleted on GitLab"
        default: return "GitLab: \(HookText.plainTitle("\(event.replacing("_", with: " ")) \(path)"))"
        }
    }
}
