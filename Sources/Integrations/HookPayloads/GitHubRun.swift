import JSON
import Markdown
import SlackFormat

/// Builds and checks: only their results are told.
struct GitHubRun {
    private let payload: JSONObject
    private let run: JSONValue?

    init(_ payload: JSONObject, _ event: String) {
        self.payload = payload
        self.run = payload[event]
    }

    var text: String? {
        // One that is asked for again still has its former conclusion.
        guard self.payload["action"]?.words ?? "completed" == "completed", let run = self.run,
            let conclusion = run["conclusion"]?.words
        else { return nil }
        let (sign, did) = Self.result(conclusion)
        let name =
            run["name"]?.words ?? self.payload["workflow", "name"]?.words ?? run["app"]?["name"]?.words ?? "A build"
        let branch = (run["head_branch"] ?? run["check_suite"]?["head_branch"])?.words
        let on = branch.map { " on \(HookText.plainTitle($0))" } ?? ""
        let title =
            run["display_title"]?.words ?? run["head_commit"]?["message"]?.words ?? run["output"]?["title"]?.words
            ?? GitHubPayload.place(self.payload)
        let attempt = run["run_attempt"]?.whole.flatMap { $0 > 1 ? "attempt \($0)" : nil }
        let number = run["run_number"]?.whole.map { "run \($0)" }
        return HookText.lines([
            "\(sign) \(MarkdownWriting.bold(HookText.plainTitle(name))) \(did)\(on): \(HookText.linkedTitle(title, run["html_url"]))",
            [number, attempt].compactMap { $0 }.joined(separator: ", "),
        ])
    }

    /// Of a commit, or of a deployment.
    static func status(_ payload: JSONObject) -> String? {
        let status = payload["deployment_status"]
        guard let state = (status?["state"] ?? payload["state"])?.words,
            !["pending", "queued", "in_progress", "waiting", "inactive"].contains(state)
        else { return nil }
        let (sign, did) = Self.result(state)
        let branches = payload["branches"]?.asArray ?? []
        let on = branches.count == 1 ? branches[0]["name"]?.words.map { " on \(HookText.plainTitle($0))" } ?? "" : ""
        let name = payload["context"]?.words ?? status?["environment"]?.words.map { "Deployment to \($0)" } ?? "A check"
        let title =
            (status?["description"] ?? payload["description"])?.words ?? payload["commit", "commit", "message"]?.words
            ?? GitHubPayload.place(payload)
        let addresses = [payload["target_url"], status?["target_url"], status?["log_url"], status?["environment_url"]]
        let address = addresses.lazy.compactMap { $0 }.first { $0.words != nil }
        return
            "\(sign) \(MarkdownWriting.bold(HookText.plainTitle(name))) \(did)\(on): \(HookText.linkedTitle(title, address))"
    }

    private static func result(_ conclusion: String) -> (sign: String, did: String) {
        switch conclusion {
        case "success": ("✅", "succeeded")
        case "failure", "error": ("❌", "failed")
        case "startup_failure": ("❌", "failed to start")
        case "timed_out": ("❌", "timed out")
        case "cancelled": ("⚪", "was cancelled")
        case "skipped": ("⚪", "was skipped")
        case "action_required": ("⚠️", "requires action")
        default: ("ℹ️", "ended as \(HookText.plainTitle(conclusion.replacing("_", with: " ")))")
        }
    }
}
