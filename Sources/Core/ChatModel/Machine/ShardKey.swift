import ClusterModel

/// Where a command or query belongs. `ShardMap` turns it into a shard.
package enum ShardKey: Hashable, Sendable {
    case directory
    case user(UserID)
    case channel(ChannelID)
    /// Named outright: cross-shard effects and node-internal bookkeeping.
    case shard(ShardID)
}

extension ShardKey: Wire {
    private enum Kind: UInt16, ByteCoded {
        case directory = 1
        case user = 2
        case channel = 3
        case shard = 4
        static var wireName: StaticStringName { "ShardKey" }
    }

    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .directory: writer.write(Kind.directory)
        case .user(let user):
            writer.write(Kind.user)
            writer.write(user)
        case .channel(let channel):
            writer.write(Kind.channel)
            writer.write(channel)
        case .shard(let shard):
            writer.write(Kind.shard)
            writer.write(shard)
        }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.read(Kind.self) {
        case .directory: self = .directory
        case .user: self = .user(try reader.read())
        case .channel: self = .channel(try reader.read())
        case .shard: self = .shard(try reader.read())
        }
    }
}
