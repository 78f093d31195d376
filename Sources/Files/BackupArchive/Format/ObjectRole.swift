import ClusterModel

/// What an object is for, by its name. It decides how damage is repaired.
enum ObjectRole: Hashable, Sendable {
    case point(PointName)
    /// A piece of a base, its description, or a segment.
    case chainPart(ShardID, ChainID)
    case chunk(ShardID, ChunkID)
    case chunkList(ShardID, ChainID)

    /// nil for unfinished files, and for names that no point depends on.
    init?(_ name: String) {
        let parts = name.split(separator: "/")
        guard !name.contains(".") else { return nil }
        if parts.count == 3, parts[1] == "points", let point = PointName(name) {
            self = .point(point)
            return
        }
        guard parts.count == 4, let shard = UInt16(parts[2]).map({ ShardID($0) }) else { return nil }
        switch (parts[1], ChainID(ofObject: name), ChunkID(name)) {
        case ("bases", let chain?, _), ("entries", let chain?, _): self = .chainPart(shard, chain)
        case ("chunk-lists", let chain?, _): self = .chunkList(shard, chain)
        case ("chunks", _, let chunk?): self = .chunk(shard, chunk)
        default: return nil
        }
    }
}

extension ChainID {
    init?(ofObject name: String) {
        guard let field = ObjectNames.fields(name).first, field.utf8.count == 21, let time = Int64(field.prefix(13)),
            let random = UInt32(field.suffix(8), radix: 16)
        else { return nil }
        self.init(time: Timestamp(milliseconds: time), random: random)
    }
}
