import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import RouteKit
import UseCases

/// A user's sections, favorites and closed conversations.
struct SidebarRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.get, "/v1/users/me/sidebar", .bearer(.read), doc: .getSidebar) {
                try await self.sidebarLayout($0)
            },
            RestRoute(
                .patch, "/v1/users/me/sidebar", .bearer(.write), traits: .respondsWithStoredData, doc: .changeSidebar
            ) { call in
                let patch = try SidebarPatch(try await call.object())
                try await self.actions.performRepeatedly(ChangeSidebarLayout(try call.actor.user, patch))
                return try await self.sidebarLayout(call)
            },
        ]
    }

    private func sidebarLayout(_ call: RestCall) async throws -> RestAnswer {
        // Before the upgrade is finalized nothing is stored, and older nodes do not know the query.
        let layout =
            self.actions.chat.directory.registry.activeVersion >= .fourth
            ? try await self.actions.answer(GetSidebarLayout(try call.actor.user), call.consistency) : SidebarLayout()
        return .json { $0.sidebarLayout(layout) }
    }
}
