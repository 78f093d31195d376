import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import Identity
import JSON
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
                try await self.leave(try call.pathID(), call)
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
                guard user != (try call.actor.user) else { return try await self.leave(channel, call) }
                try await self.actions.removeMember(user, from: channel, by: try call.actor)
                return .noContent
            },
        ]
    }

    /// A private channel that was left is not there any more. A command may be sent to the log twice, when a leader
    /// dies, and a request may come twice: who was in it, or began this before, has left and is told so.
    private func leave(_ channel: ChannelID, _ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        do {
            _ = try await self.actions.channel(channel, viewer: actor)
        } catch let problem as Problem where problem.code == .notFound && call.isRepetition {
            return .noContent
        }
        do {
            try await self.actions.removeMember(actor.user, from: channel, by: actor)
        } catch let problem as Problem where problem.code == .notFound {
            // It was there a moment ago.
        }
        return .noContent
    }

    private func addMember(_ call: RestCall) async throws -> RestAnswer {
        let channel: ChannelID = try call.pathID()
        let user: UserID = try call.pathID("user_id")
        let actor = try call.actor
        let request = try MemberRequest(try await RestBody.optionalObject(call.request))
        // The channel's shard does not know who exists. Whoever may not see the channel is told of that first.
        let state = try await self.actions.answer(GetChannel(channel, viewer: actor))
        guard try await self.actions.user(user).deactivatedAt == nil else { throw Problem(.userDeactivated) }
        // Adding and assigning a role are two commands. Refuse before the first, so that a refusal changes nothing.
        let managesChannel = actor.role.manages(state.channel.type, as: state.member?.role)
        guard managesChannel || request.role != .owner else {
            throw Problem(.forbidden, detail: "Only those who manage the channel can appoint an owner.")
        }
        try await self.actions.perform(AddMember(channel, user, by: actor))
        var member = try await self.actions.answer(GetMember(channel, user, viewer: actor))
        if let role = request.role, managesChannel || role != member.role {
            try await self.actions.setRole(role, of: user, in: channel, by: actor)
            member = try await self.actions.answer(GetMember(channel, user, viewer: actor))
        }
        return .json { $0.member(member) }
    }

    /// Reads a page of one member, which starts after the preceding id.
    private func getMember(_ call: RestCall) async throws -> RestAnswer {
        let user: UserID = try call.pathID("user_id")
        let isFirst = user.high == 0 && user.low == 0
        let after = isFirst ? nil : UserID(high: user.high - (user.low == 0 ? 1 : 0), low: user.low &- 1)
        let query = ListMembers(try call.pathID(), viewer: try call.actor, after: after, limit: 1)
        guard let member = try await self.actions.answer(query, call.consistency).first, member.user == user else {
            throw Problem(.notFound)
        }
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
