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

/// Who is in a channel. The channel's shard decides; the user's shard keeps the sidebar's copy, and the answer waits
/// until it has that, so that the next request sees it on every node.
struct MemberRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.post, "/v1/channels/:id/join", .bearer(.write), doc: .joinChannel) { call in
                let channel: ChannelID = try call.pathID()
                let actor = try call.actor
                try await self.actions.perform(JoinChannel(channel, by: actor))
                return .noContent
            },
            RestRoute(.post, "/v1/channels/:id/leave", .bearer(.write), doc: .leaveChannel) { call in
                try await self.actions.leave(try call.pathID(), by: try call.actor, isRetry: call.isRepetition)
                return .noContent
            },
            RestRoute(.get, "/v1/channels/:id/members", .bearer(.read), doc: .listMembers) {
                try await self.listMembers($0)
            },
            RestRoute(.get, "/v1/channels/:id/members/:user_id", .bearer(.read), doc: .getMember) {
                try await self.getMember($0)
            },
            RestRoute(
                .put, "/v1/channels/:id/members/:user_id", .bearer(.manage), traits: .respondsWithStoredData,
                doc: .addMember
            ) {
                try await self.addMember($0)
            },
            RestRoute(.delete, "/v1/channels/:id/members/:user_id", .bearer(.manage), doc: .removeMember) { call in
                let channel: ChannelID = try call.pathID()
                let user: UserID = try call.pathID("user_id")
                let actor = try call.actor
                if user == actor.user {
                    try await self.actions.leave(channel, by: actor, isRetry: call.isRepetition)
                } else {
                    try await self.actions.removeMember(user, from: channel, by: actor)
                }
                return .noContent
            },
        ]
    }

    private func addMember(_ call: RestCall) async throws -> RestAnswer {
        let channel: ChannelID = try call.pathID()
        let user: UserID = try call.pathID("user_id")
        let actor = try call.actor
        let request = try MemberRequest(try await RestBody.optionalObject(call.request))
        let member = try await self.actions.addMember(user, to: channel, as: request.role, by: actor)
        return .json { $0.member(member) }
    }

    private func getMember(_ call: RestCall) async throws -> RestAnswer {
        let member = try await self.actions.member(
            try call.pathID("user_id"), of: try call.pathID(), viewer: try call.actor, call.consistency)
        guard let member else { throw Problem(.notFound) }
        return .json { $0.member(member) }
    }

    private func listMembers(_ call: RestCall) async throws -> RestAnswer {
        let channel: ChannelID = try call.pathID()
        let actor = try call.actor
        let page = ListPage(
            name: "members \(channel)", reader: actor.user, cursors: SignedCursors(try self.actions.secrets()))
        let limit = try call.limit()
        let after = try page.position(call.query["cursor"]) { UserID($0) }
        let query = ListMembers(channel, viewer: actor, after: after, limit: limit)
        let members = try await self.actions.answer(query, call.consistency)
        let last = members.count == Int(limit) ? members.last?.user.description : nil
        return .json { writer in
            page.write(members, next: last, to: &writer) { $0.member($1) }
        }
    }
}
