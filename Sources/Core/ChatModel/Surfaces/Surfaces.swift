import ClusterModel

/// Something that a bot shows to one user outside the channels' history. The cluster stores it and does not read it.
package struct Surface: Hashable, Sendable {
    package enum Kind: UInt16, Hashable, Sendable, CaseIterable, ByteCoded {
        case form = 1
        case page = 2
        /// A message for one person that has controls.
        case privateMessage = 3
        /// Stored for the bot itself: its own name for another user's surface.
        case alias = 4
        package static var wireName: StaticStringName { "Surface.Kind" }

        /// For one user. Beyond it, the surface that would expire first is dropped.
        package var countMax: Int {
            switch self {
            case .form: 32
            case .page, .privateMessage: 100
            case .alias: 4096
            }
        }

        package var bytesMax: Int { self == .alias ? 1024 : Surface.bytesMax }
    }

    package struct Key: Hashable, Sendable {
        package let kind: Kind
        package let slot: UInt64

        package init(_ kind: Kind, _ slot: UInt64) {
            self.kind = kind
            self.slot = slot
        }
    }

    /// Of a surface and of a notice: each must fit into a log entry.
    package static let bytesMax = 200 * 1024
    package static let lifeSecondsMax: UInt32 = 366 * 86_400

    package let key: Key
    package let bot: UserID
    /// Chosen at random for each write, so that a retry is recognized. Never 0.
    package let revision: UInt64
    package let json: [UInt8]

    package init(key: Key, bot: UserID, revision: UInt64, json: [UInt8]) {
        self.key = key
        self.bot = bot
        self.revision = revision
        self.json = json
    }
}

extension Surface.Key: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.kind)
        writer.write(self.slot)
    }
    package init(from reader: inout ByteReader) throws(WireError) { self.init(try reader.read(), try reader.read()) }
}

extension Surface: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.key)
        writer.write(self.bot)
        writer.write(self.revision)
        writer.write(self.json)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            key: try reader.read(), bot: try reader.read(), revision: try reader.read(),
            json: try reader.readBytes(max: Self.bytesMax))
    }
}
