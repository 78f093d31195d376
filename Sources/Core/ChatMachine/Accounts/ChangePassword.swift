import ChatModel
import ClusterModel

/// Replaces a person's password and signs out every session but one.
package struct ChangePassword: UserCommand {
    package static let kind = CommandKind.changePassword
    package static var introducedIn: FeatureVersion { .second }

    package let user: UserID
    package let passwordHash: String
    /// The password that the user gave, so that only one of two simultaneous changes succeeds; nil for an admin's reset.
    package let replacedHash: String?
    package let keptSession: SessionID?

    package init(_ user: UserID, to passwordHash: String, replacing replacedHash: String?, keeping session: SessionID?)
    {
        self.user = user
        self.passwordHash = passwordHash
        self.replacedHash = replacedHash
        self.keptSession = session
    }

    package var isWellFormed: Bool {
        self.passwordHash.fits(1...FormLimits.passwordHashBytesMax)
            && (self.replacedHash ?? "").fits(0...FormLimits.passwordHashBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.passwordHash)
        writer.write(self.replacedHash)
        writer.write(self.keptSession)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.passwordHash = try reader.read(String.self, max: WireLimits.secret)
        self.replacedHash = try reader.readOptionalText(max: WireLimits.secret)
        self.keptSession = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.changePassword(
            of: self.user, to: self.passwordHash, replacing: self.replacedHash, keeping: self.keptSession, &effects)
    }
}
