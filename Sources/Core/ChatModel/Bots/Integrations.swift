import ClusterModel

// What administrators approve or block: bots with their apps, and outgoing webhooks. Since data version 5.

package enum IntegrationID: Hashable, Sendable, Comparable, CustomStringConvertible {
    case bot(UserID)
    case webhook(HookID)

    package init?(_ text: String) {
        if let bot = UserID(text) {
            self = .bot(bot)
        } else if let hook = HookID(text) {
            self = .webhook(hook)
        } else {
            return nil
        }
    }

    package var description: String {
        switch self {
        case .bot(let bot): bot.description
        case .webhook(let hook): hook.description
        }
    }

    /// Ids begin with the time of creation.
    private var order: (UInt64, UInt64, Int) {
        switch self {
        case .bot(let bot): (bot.high, bot.low, 0)
        case .webhook(let hook): (hook.high, hook.low, 1)
        }
    }

    package static func < (left: Self, right: Self) -> Bool { left.order < right.order }
}

package enum IntegrationState: UInt16, Sendable, Hashable, NamedCase, ByteCoded {
    case active = 1
    case waiting = 2
    case blocked = 3

    package static var wireName: StaticStringName { "IntegrationState" }

    package var name: String {
        switch self {
        case .active: "active"
        case .waiting: "waiting"
        case .blocked: "blocked"
        }
    }
}

/// An integration without a stored approval has the initial one.
package struct Approval: Hashable, Sendable {
    package var state = IntegrationState.active
    /// Rises with each decision and each change of the settings, so that nobody approves what they have not seen.
    package var version: UInt64 = 1
    /// The random number of the last decision, by which the log recognises its retry.
    package var decision: UInt64 = 0

    package init() {}
}

/// What an administrator reviews.
package struct Integration: Hashable, Sendable {
    package let id: IntegrationID
    package let name: String
    package let owner: UserID
    package let scopes: Scopes
    package let approval: Approval
    package var hasApp = false
    /// Where it is sent data.
    package var urls: [String] = []
    /// Of a webhook for some channels.
    package var channels: [ChannelID]?

    package init(id: IntegrationID, name: String, owner: UserID, scopes: Scopes, approval: Approval) {
        self.id = id
        self.name = name
        self.owner = owner
        self.scopes = scopes
        self.approval = approval
    }

    package var type: String { if case .webhook = self.id { "webhook" } else { self.hasApp ? "app" : "bot" } }

    /// Each once, in the order of `urls`.
    package var origins: [String] {
        var seen: Set<[UInt8]> = []
        return self.urls.map(\.urlOrigin).filter { seen.insert(Array($0.utf8)).inserted }
    }
}

extension IntegrationID: Wire {
    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .bot(let bot):
            writer.write(tag: 1)
            writer.write(bot)
        case .webhook(let hook):
            writer.write(tag: 2)
            writer.write(hook)
        }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.readTag() {
        case 1: self = .bot(try reader.read())
        case 2: self = .webhook(try reader.read())
        case let raw: throw .unknownKind(UInt64(raw), of: "IntegrationID")
        }
    }
}

extension Approval: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.state)
        writer.writeVariable(self.version)
        writer.write(self.decision)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.state = try reader.read()
        self.version = try reader.readVariable()
        self.decision = try reader.read()
    }
}

extension Integration: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.name)
        writer.write(self.owner)
        writer.write(self.scopes)
        writer.write(self.approval)
        writer.write(self.hasApp)
        writer.write(self.urls)
        writer.write(self.channels != nil)
        if let channels = self.channels { writer.write(channels) }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            id: try reader.read(), name: try reader.read(String.self, max: WireLimits.name), owner: try reader.read(),
            scopes: try reader.read(), approval: try reader.read())
        self.hasApp = try reader.read()
        self.urls = try reader.readArray()
        self.channels = try reader.read(Bool.self) ? try reader.readArray(of: ChannelID.self, bytesEach: 16) : nil
    }
}

extension String {
    /// A URL without its path and query, which often hold the receiver's secret.
    package var urlOrigin: String {
        // By bytes, because the audit log stores it.
        let parts = self.utf8.split(maxSplits: 3, omittingEmptySubsequences: false) { "/?#".utf8.contains($0) }
        return parts.prefix(3).map { String(decoding: $0, as: UTF8.self) }.joined(separator: "/")
    }
}
