import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import Identity
import JSON
import RouteKit
import SignOn
import UseCases

/// Passkeys. Options are in the JSON form that browsers read with `PublicKeyCredential.parse…OptionsFromJSON`.
struct PasskeyRoutes: Sendable {
    let actions: ChatActions
    let signIn: SignInActions
    let signOn: SignOnActions

    var routes: [RestRoute] {
        [
            RestRoute(.post, "/auth/login/options", .open, doc: .getPasskeySignInOptions) { _ in
                try self.requestOptions()
            },
            RestRoute(
                .post, "/auth/passkeys/options", .bearer(.account), keying: .ignored, traits: .worksWithoutSecondFactor,
                doc: .beginPasskey
            ) {
                try await self.creationOptions($0)
            },
            RestRoute(
                .post, "/auth/passkeys", .bearer(.account), keying: .ignored, traits: .worksWithoutSecondFactor,
                doc: .addPasskey
            ) { try await self.addPasskey($0) },
            RestRoute(.get, "/auth/passkeys", .bearer(.account), traits: .worksWithoutSecondFactor, doc: .listPasskeys)
            { try await self.listPasskeys($0) },
            RestRoute(
                .delete, "/auth/passkeys/:id", .bearer(.account), traits: .worksWithoutSecondFactor, doc: .removePasskey
            ) { call in
                try await self.signIn.removePasskey(
                    try call.pathID(), by: try call.actor, password: try await call.confirmingPassword(),
                    from: call.client)
                return .noContent
            },
        ]
    }

    /// Names no credentials: the authenticator says whose passkey it has, so the response reveals no account.
    private func requestOptions() throws(Problem) -> RestAnswer {
        let party = try self.actions.relyingParty()
        return .json { writer in
            writer.beginObject()
            writer.field("challenge", party.challenges.issue(for: .signIn, at: self.actions.now()))
            writer.field("timeout", PasskeyChallenges.lifeMilliseconds)
            writer.field("rpId", party.id)
            writer.emptyArrayField("allowCredentials")
            writer.field("userVerification", "required")
            writer.endObject()
        }
    }

    private func creationOptions(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let party = try self.actions.relyingParty()
        let (challenge, existing) = try await self.signIn.beginPasskey(
            at: party, directories: self.signOn.providers.passwordProviders.map(\.settings.name), by: actor,
            password: try await call.confirmingPassword(), from: call.client)
        let user = try await self.actions.user(actor.user)
        return .json { writer in
            writer.beginObject()
            writer.field("challenge", challenge)
            writer.field("timeout", PasskeyChallenges.lifeMilliseconds)
            writer.field("attestation", "none")
            writer.key("rp")
            writer.beginObject()
            writer.field("id", party.id)
            writer.field("name", self.actions.workspaceName)
            writer.endObject()
            writer.key("user")
            writer.beginObject()
            writer.field("id", Base64.encode(user.id.encoded, .url))
            writer.field("name", user.username)
            writer.field("displayName", user.displayName)
            writer.endObject()
            writer.key("authenticatorSelection")
            writer.beginObject()
            writer.field("residentKey", "required")
            writer.field("requireResidentKey", true)
            writer.field("userVerification", "required")
            writer.endObject()
            writer.publicKeys("pubKeyCredParams", RelyingParty.algorithms) { $0.field("alg", $1) }
            writer.publicKeys("excludeCredentials", existing) { $0.field("id", Base64.encode($1.credentialID, .url)) }
            writer.endObject()
        }
    }

    private func addPasskey(_ call: RestCall) async throws -> RestAnswer {
        let request = try NewPasskeyRequest(try await call.object())
        let (passkey, codes) = try await self.signIn.addPasskey(
            request, at: try self.actions.relyingParty(), by: try call.actor)
        return .json(.created) { $0.passkey(passkey, recoveryCodes: codes) }
    }

    /// Oldest first. They fit on one page.
    private func listPasskeys(_ call: RestCall) async throws -> RestAnswer {
        let passkeys = try await self.actions.chat.secondFactors(of: try call.actor.user).passkeys
        return .onePage { writer in
            for passkey in passkeys { writer.passkey(passkey) }
        }
    }
}

extension JSONWriter {
    fileprivate mutating func passkey(_ passkey: Passkey, recoveryCodes: [String]? = nil) {
        self.beginObject()
        self.field("id", passkey.id)
        self.field("name", passkey.name)
        self.field("created_at", passkey.createdAt)
        self.field("last_used_at", passkey.lastUsedAt)
        if let recoveryCodes { self.recoveryCodes(recoveryCodes) }
        self.endObject()
    }

    /// A list of objects that have the type "public-key" and the fields that `write` adds.
    fileprivate mutating func publicKeys<Item>(
        _ name: StaticString, _ items: [Item], _ write: (inout JSONWriter, Item) -> Void
    ) {
        self.key(name)
        self.beginArray()
        for item in items {
            self.beginObject()
            self.field("type", "public-key")
            write(&self, item)
            self.endObject()
        }
        self.endArray()
    }
}
