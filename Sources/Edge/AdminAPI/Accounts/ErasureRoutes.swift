import AuthAPI
import ChatModel
import ClientProtocol
import ClusterModel
import HTTPTypes
import JSON
import RouteKit
import UseCases

/// Erasing a person and deleting a channel. Neither can be undone, so both need the password or a recent sign-in.
struct ErasureRoutes: Sendable {
    let actions: ChatActions
    let signIn: SignInActions

    var routes: [RestRoute] {
        [
            // A repeat changes nothing, and a stored request would be a fingerprint of the password.
            RestRoute(.post, "/v1/admin/users/:id/erase", .admin(.account), keying: .idempotent, doc: .eraseUser) {
                call in
                let (user, actor, body): (UserID, Principal, JSONObject) = (
                    try call.pathID(), try call.actor, try await call.object()
                )
                let messages = try Self.messages(in: body)
                try await self.signIn.confirmIdentity(
                    of: actor, password: try ConfirmationRequest(body).password, from: call.client)
                try await self.actions.erase(user, messages: messages, by: actor)
                return try await self.status(.accepted, of: user)
            },
            RestRoute(.get, "/v1/admin/users/:id/erase", .admin(.account), doc: .getErasure) { call in
                try await self.status(.ok, of: try call.pathID())
            },
            RestRoute(.delete, "/v1/admin/channels/:id", .admin(.account), doc: .deleteChannel) { call in
                let (channel, actor): (ChannelID, Principal) = (try call.pathID(), try call.actor)
                try await self.signIn.confirmIdentity(
                    of: actor, password: try await call.confirmingPassword(), from: call.client)
                try await self.actions.deleteChannel(channel, by: actor)
                return .noContent
            },
        ]
    }

    private func status(_ code: HTTPResponse.Status, of user: UserID) async throws -> RestAnswer {
        let status = try await self.actions.erasure(of: user)
        return .json(code) { writer in
            writer.beginObject()
            writer.field("state", status.isDone ? "done" : "running")
            writer.field("messages", status.progress.messages.name)
            writer.field("channels_left", status.progress.channelsLeft)
            writer.field("held_channels", status.progress.heldChannels)
            writer.field("incomplete_channels", status.progress.incompleteChannels ?? 0)
            writer.endObject()
        }
    }

    private static func messages(in body: JSONObject) throws(Problem) -> ErasedMessages {
        var fields = FieldReader(body)
        let text = fields.string("messages")
        if let problem = fields.problem { throw problem }
        guard let messages = text.flatMap({ ErasedMessages(name: $0) }) else {
            throw Problem([FieldError(field: "messages", .notAllowedValue("must be one of 'keep', 'delete'"))])
        }
        return messages
    }
}

extension RouteDoc {
    private static let erasedMessages = Schema.choice(ErasedMessages.allCases.map(\.name))
    private static let erasure = Schema.object([
        .init("state", .described(.choice(["running", "done"]), "It is `running` while a shard is unavailable.")),
        .init("messages", erasedMessages), .init("channels_left", .count),
        .init("held_channels", .described(.count, "The person's conversations that a legal hold covers.")),
        .init("incomplete_channels", .described(.count, "The conversations in which damage has left it incomplete.")),
    ])

    fileprivate static let eraseUser = RouteDoc(
        "eraseUser", .administration, "Erase a person, active or not. This cannot be undone.", [.user],
        body: .json([
            .init("messages", .described(erasedMessages, "`delete` also deletes their messages, files and reactions.")),
            .confirmingPassword,
        ]),
        answers: [.json(202, erasure, "The account is erased. The channels follow in the background.")],
        refusals: [.passwordRequired, .onHold, .conflict, .unsupportedVersion],
        details: .init(subject: "user", forbidden: "Administrators can erase people. A bot is deleted instead."),
        description: """
            The user keeps their id, with an empty `display_name` and a username that starts with `deleted-`. In \
            the direct conversations that remain, the id stays among the members. `delete` also deletes the \
            private conversations in which nobody else wrote.

            A repeat changes nothing, except that `delete` after `keep` deletes the messages.
            The last active administrator gets 409 `conflict`, and a person whom a hold names 409 `on_hold`.
            """)

    fileprivate static let getErasure = RouteDoc(
        "getErasure", .administration, "Get the progress of a person's erasure.", [.user], answers: [.ok(erasure)],
        details: .init(subject: "erasure"),
        description: """
            A user who was not erased gets 404. `state` does not wait for what a hold keeps in `held_channels`. \
            It stays `running` while there are `incomplete_channels`, until their history is repaired or its \
            loss is accepted.
            """)

    fileprivate static let deleteChannel = RouteDoc(
        "deleteChannel", .administration,
        "Delete a channel with its messages and files. Only a backup can bring it back.",
        [.channel], body: .confirmation, answers: [.noContent],
        refusals: [.passwordRequired, .onHold, .unsupportedVersion],
        details: .init(subject: "channel", forbidden: "Administrators can delete channels, but no direct messages."),
        description: """
            Its name becomes free, and its members' sockets get `member.left` and `channel.left`. You can delete \
            a private channel only if you are in it or it has no members.

            The response is 409 `on_hold` if a hold covers the channel, any hold is pending, or a restore has \
            paused deleting.
            """)
}
