import ChatModel
import ClusterModel

/// Binds an unused invite for one person to an address, and queues the mail with its link.
package struct MailInvite: DirectoryCommand {
    package static let kind = CommandKind.mailInvite
    package static var introducedIn: FeatureVersion { .fourth }

    package let invite: InviteID
    package let address: String
    package let language: String
    package let actor: Principal

    package init(_ invite: InviteID, to address: String, language: String, by actor: Principal) {
        self.invite = invite
        self.address = address
        self.language = language
        self.actor = actor
    }

    package var isWellFormed: Bool {
        self.address.fits(1...FormLimits.emailBytesMax) && self.language.fits(0...FormLimits.tokenBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.invite)
        writer.write(self.address)
        writer.write(self.language)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.invite = try reader.read()
        self.address = try reader.read(String.self, max: WireLimits.name)
        self.language = try reader.read(String.self, max: WireLimits.name)
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.mailInvite(self, &effects)
    }
}
