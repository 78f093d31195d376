import ChatMachine
import ChatModel
import ClientProtocol
import ClusterModel
import RouteKit
import UseCases

// People by their ids, several at once.

extension UserSearchRoutes {
    /// People at most in one `GET /v1/users?ids=`: more ids would not fit into an address.
    static let namedUsersMax = 100

    /// In the order of the request, without repetitions. Omits unknown ids and people whom the caller may not see.
    func namedUsers(_ text: String, _ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let names = text.split(separator: ",")
        guard names.count <= Self.namedUsersMax else {
            throw Problem([FieldError(field: "ids", .tooMany(max: Self.namedUsersMax))])
        }
        let people = try await self.actions.profiles(
            of: names.compactMap { UserID($0) }, viewer: actor, call.consistency)
        return .onePage { writer in
            for person in people {
                writer.user(
                    person.user, person.profile, bot: self.actions.bot(person.user.id),
                    hasSecondFactor: self.actions.hasSecondFactor(person.user.id),
                    hasNamesake: self.actions.hasNamesake(person.user.id, viewer: actor),
                    view: UserView(of: person.user.id, by: actor))
            }
        }
    }
}
