import ChatModel
import ClusterModel
import JSON
import RouteKit
import SignOn
import UseCases

/// An account's linked providers, for its user and for administrators.
package struct IdentityList: Sendable {
    private let actions: ChatActions
    private let signOn: SignOnActions

    package init(_ actions: ChatActions, _ signOn: SignOnActions) {
        self.actions = actions
        self.signOn = signOn
    }

    package func response(of user: UserID, showsSubjects: Bool) async throws -> RestAnswer {
        let identities = try await self.signOn.identities(of: user)
        let hasPassword = try await self.actions.hasPassword(user)
        var managed: Set<IdentityKey> = []
        for key in identities.map(\.key) where try await self.signOn.isManaged(key, of: user) { managed.insert(key) }
        return .json { writer in
            writer.beginObject()
            writer.key("items")
            writer.beginArray()
            for identity in identities {
                let settings = self.signOn.providers[identity.key.provider]?.settings
                writer.beginObject()
                writer.field("provider", identity.key.provider)
                writer.field("type", settings?.type.rawValue)
                writer.field("label", settings?.label ?? identity.key.provider)
                writer.field("linked_at", identity.linkedAt)
                writer.field("managed", managed.contains(identity.key))
                if showsSubjects {
                    writer.field("subject", identity.key.subjectText)
                    writer.field("subject_base64", Base64.encode(identity.key.subject, .standard, padded: true))
                }
                writer.endObject()
            }
            writer.endArray()
            writer.field("has_password", hasPassword)
            writer.endObject()
        }
    }
}

extension IdentityKey {
    /// nil for a binary id, such as Active Directory's `objectGUID`.
    fileprivate var subjectText: String? {
        self.subject.contains { $0 < 0x20 || $0 == 0x7F } ? nil : String(validating: self.subject, as: UTF8.self)
    }
}
