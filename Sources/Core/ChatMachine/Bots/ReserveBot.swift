import ChatModel
import ClusterModel

/// As `ReserveAccount` for a bot, which somebody here makes: needs no invite. Given back by `ReleaseName`.
package struct ReserveBot: DirectoryCommand {
    package static let kind = CommandKind.reserveBot
    package static var introducedIn: FeatureVersion { .third }

    package let name: UniqueName
    package let bot: UserID
    package let displayName: String
    package let scopes: Scopes
    package let actor: Principal

    package init(_ name: UniqueName, _ bot: UserID, displayName: String, _ scopes: Scopes, by actor: Principal) {
        self.name = name
        self.bot = bot
        self.displayName = displayName
        self.scopes = scopes
        self.actor = actor
    }

    package var isWellFormed: Bool {
        self.name.name.fits(1...FormLimits.nameBytesMax) && self.name.kind == .user && self.scopes.fitBot
            && self.displayName.fits(0...FormLimits.displayNameBytesMax)
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.name)
        writer.write(self.bot)
        writer.write(self.displayName)
        writer.write(self.scopes)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.name = try reader.read()
        self.bot = try reader.read()
        self.displayName = try reader.read(String.self, max: WireLimits.name)
        self.scopes = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.reserveBot(self.name, self.bot, self.displayName, self.scopes, self.actor, &effects)
    }
}
