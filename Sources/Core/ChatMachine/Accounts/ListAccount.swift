import ChatModel
import ClusterModel

/// What people see of an account in the directory; the newer version wins.
package struct ListAccount: DirectoryCommand {
    package static let kind = CommandKind.listAccount

    package let user: UserID
    package let displayName: String
    package let avatar: FileID?
    package let version: UInt64

    package init(_ user: UserID, displayName: String, avatar: FileID?, version: UInt64) {
        self.user = user
        self.displayName = displayName
        self.avatar = avatar
        self.version = version
    }

    package var isWellFormed: Bool {
        self.displayName.fits(0...FormLimits.displayNameBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.displayName)
        writer.write(self.avatar)
        writer.writeVariable(self.version)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.displayName = try reader.read(String.self, max: WireLimits.name)
        self.avatar = try reader.readOptional()
        self.version = try reader.readVariable()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.listAccount(self.user, self.displayName, self.avatar, self.version, &effects)
    }
}
