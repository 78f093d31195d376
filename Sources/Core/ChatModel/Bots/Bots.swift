import ClusterModel

// Bots: accounts that programs use, by tokens that their owners give out.

/// What a token may be used for. A person's has all.
package struct Scopes: OptionSet, Hashable, Sendable {
    package let rawValue: UInt8
    package init(rawValue: UInt8) { self.rawValue = rawValue }

    /// Seeing what the account sees.
    package static let read = Scopes(rawValue: 1)
    /// Messages, reactions, and the account's own things.
    package static let write = Scopes(rawValue: 2)
    /// Channels, their members, webhooks and emoji.
    package static let manage = Scopes(rawValue: 4)
    /// Signing in and out, and making bots: no bot has it.
    package static let account = Scopes(rawValue: 128)

    package static let ofPeople: Scopes = [.read, .write, .manage, .account]
    package static let ofBots: Scopes = [.read, .write, .manage]

    package static let names: [(name: String, scope: Scopes)] = [
        ("read", .read), ("write", .write), ("manage", .manage), ("account", .account),
    ]
    package var names: [String] { Self.names.filter { self.contains($0.scope) }.map(\.name) }

    /// - Returns: nil for a name that no scope has.
    package init?(name: String) {
        // By bytes, as all that a stranger sends.
        guard let found = Self.names.first(where: { $0.name.utf8.elementsEqual(name.utf8) }) else { return nil }
        self = found.scope
    }

    /// Whether a bot can have exactly these.
    package var fitBot: Bool { !self.isEmpty && self.isSubset(of: .ofBots) }
}

/// A bot as the directory keeps it, beside its account.
package struct BotRecord: Hashable, Sendable {
    package let id: UserID
    /// Who gives out its tokens. They end with the owner's account.
    package var owner: UserID
    package let scopes: Scopes
    package let createdAt: Timestamp
    /// Counts its tokens: those before the newest have ended.
    package var generation: UInt64
    package var commands: [BotCommand]

    package init(
        id: UserID, owner: UserID, scopes: Scopes, createdAt: Timestamp, generation: UInt64,
        commands: [BotCommand] = []
    ) {
        self.id = id
        self.owner = owner
        self.scopes = scopes
        self.createdAt = createdAt
        self.generation = generation
        self.commands = commands
    }
}

extension SessionID {
    /// What a bot does with one token: no shard keeps this session, and its end is the token's. The bot's own 64 bits of
    /// chance set it apart from all others.
    package init(of bot: UserID, generation: UInt64) { self.init(high: bot.low, low: generation) }
    /// Of a bot's session.
    package var botGeneration: UInt64 { self.low }
}

extension Scopes: Wire {
    package func encode(into writer: inout ByteWriter) { writer.write(self.rawValue) }
    package init(from reader: inout ByteReader) throws(WireError) { self.init(rawValue: try reader.read()) }
}

extension BotRecord: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.owner)
        writer.write(self.scopes)
        writer.write(self.createdAt)
        writer.writeVariable(self.generation)
        writer.write(self.commands)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            id: try reader.read(), owner: try reader.read(), scopes: try reader.read(), createdAt: try reader.read(),
            generation: try reader.readVariable(), commands: try reader.readArray(bytesEach: 3))
    }
}
