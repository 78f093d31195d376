import ChatModel
import ChatService
import ClientProtocol
import UseCases

/// The token and its workspace.
enum TeamMethods {
    static let all = [
        SlackMethod("auth.test", []) { try await Self.identify($0) }
    ]

    private static func identify(_ call: SlackCall) async throws -> JSONObject {
        let user = try await call.slack.actions.user(call.actor.user)
        let directory = call.encoder.directory
        var answer = JSONObject(fields: [
            "url": call.encoder.baseURL + "/", "team": directory.workspace.name, "user": user.username,
            "user_id": call.ids.user(user.id),
            "bot_id": call.isApp || directory.accounts.bot(user.id) != nil ? call.ids.bot(user.id) : nil,
        ])
        if call.isApp {
            answer.add(["team_id": call.encoder.team, "app_id": call.ids.app(user.id), "is_enterprise_install": false])
        }
        return answer
    }
}
