import ChatModel
import ClusterModel
import JSON
import SlackAPI

extension SlackEncoder {
    /// The `event_callback` that carries an event to an app, as JSON.
    package func callback(_ event: JSONObject, id: String, at time: Timestamp, to bot: UserID) -> [UInt8] {
        let authorization = JSONObject(fields: [
            "enterprise_id": JSONValue.null, "team_id": self.team, "user_id": self.ids.user(bot), "is_bot": true,
            "is_enterprise_install": false,
        ])
        return JSONObject(fields: [
            "token": "", "team_id": self.team, "context_team_id": self.team, "context_enterprise_id": JSONValue.null,
            "api_app_id": self.ids.app(bot), "event": event, "type": "event_callback", "event_id": id,
            "event_time": time.unixSeconds, "authorizations": [authorization], "is_ext_shared_channel": false,
            "event_context": id,
        ]).bytes
    }
}
