import ClusterModel

/// Keeps the log after a snapshot for its receiver, so that one snapshot is enough however busy the shard is.
struct LogHold: Equatable, Sendable {
    /// The receiver needs the entries after this one.
    var after: LogIndex
    /// How much the node may write before the hold gives way. All shards share the log's segments.
    var nodeBytesMax: UInt64
}
