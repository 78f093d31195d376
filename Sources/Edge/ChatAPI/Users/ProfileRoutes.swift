import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import RouteKit
import UseCases

/// What people say of themselves.
struct ProfileRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.patch, "/v1/users/me", .bearer(.write), doc: .changeOwnUser) { call in
                let actor = try call.actor
                let object = try await call.object()
                let patch = try ProfilePatch(object, now: self.actions.now())
                let (user, profile) = try await self.actions.updateProfile(
                    patch, try ProfileDetailsPatch(object), by: actor)
                return .json {
                    $0.user(
                        user, profile, bot: self.actions.bot(user.id),
                        hasSecondFactor: self.actions.hasSecondFactor(user.id), view: UserView(of: user.id, by: actor))
                }
            }
        ]
    }
}
