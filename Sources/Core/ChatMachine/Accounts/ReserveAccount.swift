import ChatModel
import ClusterModel

/// Reserves a username, counts the invite's use and promises its role. `releaseName` undoes it.
package struct ReserveAccount: DirectoryCommand {
    package static let kind = CommandKind.reserveAccount
    package static var result: ResultCase<Role> { .reserved }

    package let name: UniqueName
    package let user: UserID
    package let displayName: String
    package let invite: InviteID?

    package init(_ name: UniqueName, _ user: UserID, displayName: String, invite: InviteID?) {
        self.name = name
        self.user = user
        self.displayName = displayName
        self.invite = invite
    }

    package var isWellFormed: Bool {
        self.name.name.fits(1...FormLimits.nameBytesMax) && self.name.kind == .user
            && self.displayName.fits(0...FormLimits.displayNameBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.name)
        writer.write(self.user)
        writer.write(self.displayName)
        writer.write(self.invite)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.name = try reader.read()
        self.user = try reader.read()
        self.displayName = try reader.read(String.self, max: WireLimits.name)
        self.invite = try reader.readOptional()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> Role {
        try machine.reserveAccount(self.name, self.user, self.displayName, self.invite, &effects)
    }
}
