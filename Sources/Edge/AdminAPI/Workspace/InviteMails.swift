import AuthAPI
import ChatMachine
import ChatModel
import ClientProtocol
import JSON
import RouteKit
import UseCases

// The part of the invite routes that concerns invites for an address.

extension InviteRoutes {
    /// The fields `email` and `unless_taken` of a new invite.
    func recipient(in body: JSONObject, usesMax: UInt32, _ call: RestCall) async throws -> InviteRecipient? {
        var fields = FieldReader(body)
        let address = fields.mailAddress("email", isRequired: false)
        let refusesTaken = fields.optionalFlag("unless_taken") ?? false
        if address != nil, usesMax != 1 {
            fields.refuse("max_uses", .requiresField("must be 1 for an invite with an email address"))
        }
        if let problem = fields.problem { throw problem }
        guard let address else { return nil }
        try self.mailAccess.requireMail()
        return InviteRecipient(
            address, language: try await self.mailAccess.mailLanguage(call), refusesTaken: refusesTaken)
    }

    func mails(of invites: [InviteRecord], _ call: RestCall) async throws -> [InviteID: InviteMail] {
        guard !invites.isEmpty, self.actions.hasFourthVersion else { return [:] }
        let mails = try await self.actions.answer(GetInviteMails(invites.map(\.id)), call.consistency)
        return Dictionary(mails.map { ($0.invite, $0) }) { first, _ in first }
    }
}
