import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import Identity
import RouteKit
import UseCases

/// Signed-in devices, as their owner sees and ends them.
struct SessionListRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.get, "/auth/sessions", .bearer(.account), doc: .listSessions) {
                try await self.listSessions($0)
            },
            RestRoute(.delete, "/auth/sessions", .bearer(.account), doc: .endOtherSessions) { call in
                try await self.actions.endOtherSessions(of: try call.actor)
                return .noContent
            },
            RestRoute(.delete, "/auth/sessions/:id", .bearer(.account), doc: .endSession) { call in
                try await self.actions.endSession(try call.pathID(), of: try call.actor.user)
                return .noContent
            },
        ]
    }

    /// Newest first.
    private func listSessions(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let limit = Int(try call.limit())
        let page = ListPage(name: "sessions", reader: actor.user, cursors: SignedCursors(try self.actions.secrets()))
        let last = try page.position(call.query["cursor"]) { SessionID($0) }
        let views = try await self.actions.answer(ListSessions(actor.user), call.consistency)
        // OAuth grants have their own list.
        var sorted = views.filter { !$0.session.id.isOfGrant }.sorted {
            ($1.session.createdAt.milliseconds, $1.session.id) < ($0.session.createdAt.milliseconds, $0.session.id)
        }
        if let last {
            // One that has ended meanwhile leaves nothing to go on from.
            guard let place = sorted.firstIndex(where: { $0.session.id == last }) else {
                return self.page([], page, actor)
            }
            sorted.removeFirst(place + 1)
        }
        return self.page(sorted.prefix(limit), page, actor, isLast: sorted.count <= limit)
    }

    private func page(
        _ views: ArraySlice<SessionView>, _ page: ListPage, _ actor: Principal, isLast: Bool = true
    ) -> RestAnswer {
        .json { writer in
            page.write(Array(views), next: isLast ? nil : views.last?.session.id.description, to: &writer) {
                $0.session($1, current: actor.session)
            }
        }
    }
}
