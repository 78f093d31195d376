import ClusterModel

/// The states of a shard in which a span had the rows that one file has now.
struct RowValidity: Hashable, Sendable {
    /// Every log index from `since` through `index`.
    let since: LogIndex
    let index: LogIndex
    /// The state hashes at some of them. Entries without a command change the index, but not the hash.
    let hashes: [UInt64]

    /// Whether both files have the span's rows of one state, and so the same rows.
    func meets(_ other: RowValidity) -> Bool {
        max(self.since, other.since) <= min(self.index, other.index)
            || self.hashes.contains { other.hashes.contains($0) }
    }
}

extension RowValidity {
    /// - Parameter changes: of the file, at `index` or later. Nil if the file is not open.
    init(of span: RowSpan, at index: LogIndex, stateHash: UInt64, _ changes: ChangeJournal?) {
        let since: LogIndex = changes?.unchangedSince(span) ?? index
        var hashes: [UInt64] = [stateHash]
        if let changes, since == changes.start { hashes.append(changes.startHash) }
        self.init(since: min(since, index), index: index, hashes: hashes)
    }
}

extension RowValidity: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.since)
        writer.write(self.index)
        writer.writeCount(self.hashes.count)
        for hash in self.hashes { writer.write(hash) }
    }

    init(from reader: inout ByteReader) throws(WireError) {
        let since: LogIndex = try reader.read(LogIndex.self)
        let index: LogIndex = try reader.read(LogIndex.self)
        let count: Int = try reader.readCount(bytesEach: 8)
        var hashes: [UInt64] = []
        for _ in 0..<count { hashes.append(try reader.read(UInt64.self)) }
        self.init(since: since, index: index, hashes: hashes)
    }
}
