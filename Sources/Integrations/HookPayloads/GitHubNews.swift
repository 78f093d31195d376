import JSON
import Markdown
import SlackFormat

/// GitHub's events apart from code and what is said of it: security, the wiki, settings.
enum GitHubNews {
    static func alert(_ payload: JSONObject, _ event: String) -> String {
        let alert = payload["alert"]
        let advisory = alert?["security_advisory"]
        let package = alert?["dependency"]?["package"]?["name"]?.words
        let secret = alert?["secret_type_display_name"]?.words ?? alert?["secret_type"]?.words
        let summary =
            advisory?["summary"]?.words ?? alert?["rule"]?["description"]?.words
            ?? secret.map { "\($0) in the code" } ?? event.replacing("_", with: " ")
        let severity =
            (advisory?["severity"] ?? alert?["rule"]?["security_severity_level"])?.words.map { " (\($0))" } ?? ""
        // Advisories begin with the package's name more often than not.
        let rest = package.flatMap { summary.hasPrefix($0 + " ") ? String(summary.dropFirst($0.count + 1)) : nil }
        let subject = package.map { "\(MarkdownWriting.bold(HookText.plainTitle($0)))\(rest == nil ? ":" : "") " } ?? ""
        let action = payload["action"]?.asString
        let isNew = action == "created" || action == "appeared_in_branch"
        let isOpen = isNew || ["reopened", "reopened_by_user", "auto_reopened", "reintroduced"].contains(action ?? "")
        let link = HookText.linkedTitle((rest ?? summary) + severity, alert?["html_url"])
        let fixed = alert?["security_vulnerability"]?["first_patched_version"]?["identifier"]?.words
        let place = GitHubPayload.place(payload)
        return HookText.lines([
            "\(isOpen ? "⚠️" : "ℹ️") \(place): \(subject)\(link)\(isNew ? "" : ": \(GitHubVerb.text(payload))")",
            isNew ? fixed.map { "fixed in \(HookText.plainTitle($0))" } : nil,
        ])
    }

    static func wiki(_ payload: JSONObject) -> String {
        let pages = payload["pages"]?.asArray ?? []
        let titles = pages.prefix(3).map { HookText.linkedTitle($0["title"]?.words ?? "a page", $0["html_url"]) }
        let others = pages.count > titles.count ? " and \(pages.count - titles.count) more" : ""
        let names = titles.isEmpty ? "the wiki" : "wiki \(pages.count == 1 ? "page" : "pages") "
        let who = GitHubPayload.who(payload)
        return "\(who) edited \(names)\(titles.joined(separator: ", "))\(others) in \(GitHubPayload.place(payload))"
    }

    static func giteaWiki(_ payload: JSONObject) -> String {
        let page = HookText.plainTitle(payload["page"]?.words ?? "")
        return
            "\(GitHubPayload.who(payload)) \(GitHubVerb.text(payload)) wiki page \(page) in \(GitHubPayload.place(payload))"
    }

    /// Only those that failed: the others follow each push.
    static func pages(_ payload: JSONObject) -> String? {
        guard payload["build", "status"]?.asString == "errored" else { return nil }
        let cause = payload["build", "error", "message"]?.words.map { ": \(HookText.plainTitle($0))" } ?? ""
        return "❌ The pages of \(GitHubPayload.place(payload)) were not built\(cause)"
    }

    /// A short line for what is not known here: GitHub has some eighty events.
    static func other(_ payload: JSONObject, _ event: String) -> String {
        let name = event.isEmpty ? "an event" : HookText.plainTitle(event.replacing("_", with: " "))
        let action = payload["action"] == nil ? "" : " \(HookText.plainTitle(Self.action(payload)))"
        // Advisories of GitHub itself have no sender.
        let who = payload["sender"]?.asObject == nil ? "" : "\(GitHubPayload.who(payload)): "
        return "\(who)\(name)\(Self.subject(payload, event))\(action) in \(GitHubPayload.place(payload))"
    }

    private static func action(_ payload: JSONObject) -> String {
        payload["action"]?.words?.replacing("_", with: " ") ?? ""
    }

    /// What the event is about: most have it under their own name, the others under one of these.
    private static func subject(_ payload: JSONObject, _ event: String) -> String {
        let items = [
            event == "repository" || event == "organization" ? nil : payload[event], payload["member"],
            payload["membership", "user"], payload["rule"], payload["key"], payload["package"], payload["team"],
            payload["blocked_user"], payload["pull_request"], payload["issue"], payload["workflow_run"],
        ]
        for item in items.compactMap({ $0 }) {
            guard let title = ["title", "name", "summary", "login"].lazy.compactMap({ item[$0]?.words }).first else {
                continue
            }
            return " \(HookText.linkedTitle(title, item["html_url"]))"
        }
        return ""
    }
}
