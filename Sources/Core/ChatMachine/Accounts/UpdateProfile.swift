import ChatModel
import ClusterModel

/// By the user itself or an admin.
package struct UpdateProfile: UserCommand {
    package static let kind = CommandKind.updateProfile
    package static var result: ResultCase<(user: UserRecord, profile: ProfileExtra)> { .profile }

    package let user: UserID
    package let patch: ProfilePatch
    package let actor: Principal

    package init(_ user: UserID, _ patch: ProfilePatch, by actor: Principal) {
        self.user = user
        self.patch = patch
        self.actor = actor
    }

    package var isWellFormed: Bool {
        (self.patch.displayName.map { $0.fits(0...FormLimits.displayNameBytesMax) } ?? true)
            && self.patch.email.satisfies { $0.fits(1...FormLimits.emailBytesMax) }
            && (self.patch.statusText.map { $0.fits(0...FormLimits.statusTextBytesMax) } ?? true)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.patch)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.patch = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> Answer {
        try machine.updateProfile(self.user, self.patch, self.actor, &effects)
    }
}
