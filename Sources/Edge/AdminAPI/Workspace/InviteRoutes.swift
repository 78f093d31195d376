import AuthAPI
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

/// Invites to sign up. An invite's id is its secret: only its creator and administrators see it.
struct InviteRoutes: Sendable {
    /// Invites by mail of one person who is no administrator. Revoking one does not take its mail back.
    private static let mailPolicy = RatePolicy(name: "invite mails", capacity: 50, windowMilliseconds: 86_400_000)

    let actions: ChatActions
    let limits: RateLimits
    let mailAccess: MailAccess
    private let mailBudget: RequestBudget<UserID>

    init(actions: ChatActions, limits: RateLimits, mailAccess: MailAccess) {
        self.actions = actions
        self.limits = limits
        self.mailAccess = mailAccess
        self.mailBudget = limits.makeBudget(Self.mailPolicy)
    }

    var routes: [RestRoute] {
        [
            RestRoute(.post, "/v1/admin/invites", .bearer(.account), doc: .createInvite) {
                try await self.createInvite($0)
            },
            RestRoute(.get, "/v1/admin/invites", .bearer(.account), doc: .listInvites) {
                try await self.listInvites($0)
            },
            RestRoute(.delete, "/v1/admin/invites/:id", .bearer(.account), doc: .revokeInvite) { call in
                let actor = try await self.actions.inviter(try call.actor)
                try await self.actions.performRepeatedly(RevokeInvite(try call.pathID(), by: actor))
                return .noContent
            },
            // A POST, so that the secret stays out of the logs of proxies.
            RestRoute(.post, "/auth/invites/check", .open, doc: .checkInvite) { try await self.checkInvite($0) },
        ]
    }

    private func createInvite(_ call: RestCall) async throws -> RestAnswer {
        let actor = try await self.actions.inviter(try call.actor)
        let body = try await RestBody.optionalObject(call.request)
        let request = try InviteRequest(body)
        let recipient = try await self.recipient(in: body, usesMax: request.usesMax, call)
        if recipient != nil, actor.role != .admin { try self.mailBudget.spend(actor.user, call.context) }
        let (created, mail, terms) = try await self.actions.createInvite(
            try self.actions.newID(for: call), request, for: recipient, by: actor)
        let url = self.invitationURL(of: created.id, call)
        return .json(.created) { $0.invite(created, url: url, mail: mail, terms: terms) }
    }

    private func checkInvite(_ call: RestCall) async throws -> RestAnswer {
        // A guess costs as much of the address's allowance as a sign-up with it would.
        try self.limits.registrations.spend(call.client.address.limitKey, call.context)
        let invite = try await self.actions.checkInvite(try InviteCheckRequest(try await call.object()).invite)
        let days = try await self.actions.terms(of: [invite.id]).first?.accountDays
        return .json { writer in
            writer.beginObject()
            writer.field("role", invite.role.name)
            writer.field("expires_at", invite.expiresAt)
            writer.number("account_days", days)
            writer.endObject()
        }
    }

    /// The newest first.
    private func listInvites(_ call: RestCall) async throws -> RestAnswer {
        let actor = try await self.actions.inviter(try call.actor)
        let limit = Int(try call.limit())
        let page = ListPage(name: "invites", reader: actor.user, cursors: SignedCursors(try self.actions.secrets()))
        let after: InvitePlace? = try page.position(call.query["cursor"]) { InvitePlace($0) }
        let all = try await self.actions.answer(ListInvites(by: actor), call.consistency)
        let rest = all.drop { invite in after.map { !InvitePlace(invite).isBehind($0) } ?? false }
        let items = Array(rest.prefix(limit))
        let next = rest.count > limit ? items.last.map { InvitePlace($0).description } : nil
        let mails = try await self.mails(of: items, call)
        let listed = try await self.actions.terms(of: items.map(\.id), call.consistency)
        let terms = Dictionary(listed.map { ($0.invite, $0) }) { first, _ in first }
        return .json { writer in
            page.write(items, next: next, to: &writer) {
                $0.invite($1, url: self.invitationURL(of: $1.id, call), mail: mails[$1.id], terms: terms[$1.id])
            }
        }
    }

    private func invitationURL(of invite: InviteID, _ call: RestCall) -> String {
        "\(self.actions.publicURL(call))/#/join/\(invite)"
    }
}

/// Where an invite stands in the list, whether or not it is there any more.
private struct InvitePlace: CustomStringConvertible {
    let createdAt: Int64
    let id: InviteID

    init(_ invite: InviteRecord) {
        self.createdAt = invite.createdAt.milliseconds
        self.id = invite.id
    }

    init?(_ text: String) {
        let parts = text.split(separator: " ")
        guard parts.count == 2, let createdAt = Int64(parts[0]), let id = InviteID(parts[1]) else { return nil }
        self.createdAt = createdAt
        self.id = id
    }

    var description: String { "\(self.createdAt) \(self.id)" }

    func isBehind(_ other: InvitePlace) -> Bool { (self.createdAt, self.id) < (other.createdAt, other.id) }
}
