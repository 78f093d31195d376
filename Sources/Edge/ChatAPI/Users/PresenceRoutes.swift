import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import RouteKit
import UseCases

/// Who is here.
struct PresenceRoutes: Sendable {
    let actions: ChatActions

    /// People at most in one `GET /v1/presence`.
    static let presenceMax = 200

    var routes: [RestRoute] {
        [
            RestRoute(.put, "/v1/presence", .bearer(.write), doc: .choosePresence) {
                try await self.choosePresence($0)
            },
            RestRoute(.get, "/v1/presence", .bearer(.read), doc: .listPresence) { try await self.listPresence($0) },
        ]
    }

    private func choosePresence(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        var fields = FieldReader(try await call.object())
        let choice = PresenceChoice(&fields)
        if let problem = fields.problem { throw problem }
        guard let choice else { throw Problem(.invalid) }
        let state = try await PresenceChanges(self.actions.chat).choose(choice, by: actor, at: self.actions.now())
        return .json { $0.presence(state) }
    }

    private func listPresence(_ call: RestCall) async throws -> RestAnswer {
        guard let text = call.query["user_ids"] else {
            throw Problem([FieldError(field: "user_ids", .required)])
        }
        let names = text.split(separator: ",")
        guard names.count <= Self.presenceMax else {
            throw Problem([
                FieldError(field: "user_ids", .tooMany(max: Self.presenceMax))
            ])
        }
        let users = names.compactMap { UserID(String($0)) }
        let visible = try await PresenceChanges(self.actions.chat).visible(users, to: try call.actor)
        let states = await self.actions.chat.presence.states(of: visible)
        return .onePage { writer in
            for state in states { writer.presence(state) }
        }
    }
}
