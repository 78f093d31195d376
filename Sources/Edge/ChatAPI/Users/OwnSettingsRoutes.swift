import ChatMachine
import ChatModel
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import RouteKit
import UseCases

/// A person's own settings.
struct OwnSettingsRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.get, "/v1/users/me/settings", .bearer(.read), doc: .getSettings) { call in
                let query = GetSettings(try call.actor.user)
                let settings = try await self.actions.answer(query, call.consistency)
                return .json { $0.settings(settings) }
            },
            RestRoute(.put, "/v1/users/me/settings", .bearer(.write), doc: .putSettings) { call in
                let user = try call.actor.user
                let settings = try UserSettings(try await call.object(), now: self.actions.now())
                let now = try await self.actions.put(settings, of: user)
                return .json { $0.settings(now) }
            },
            RestRoute(
                .patch, "/v1/users/me/settings", .bearer(.write), traits: .respondsWithStoredData, doc: .changeSettings
            ) { call in
                let now = try await self.actions.changeSettings(of: try call.actor.user, by: try await call.object())
                return .json { $0.settings(now) }
            },
        ]
    }
}
