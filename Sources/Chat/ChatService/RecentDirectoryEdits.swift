import ChatMachine

/// The latest edits that this node has applied. Comparing two snapshots misses a change that was undone between them,
/// although a client may have read it.
package struct RecentDirectoryEdits: Sendable {
    /// Sockets take them every second.
    private static let retainedMax: Int = 4_096

    /// Counted since the node started.
    package private(set) var total: Int = 0
    private var retained: [DirectoryEdit] = []

    package init() {}

    package mutating func append(_ edits: [DirectoryEdit]) {
        guard !edits.isEmpty else { return }
        self.total += edits.count
        self.retained.append(contentsOf: edits)
        self.retained.removeFirst(max(0, self.retained.count - Self.retainedMax))
    }

    /// The retained edits that followed an earlier `total`.
    package func since(_ earlierTotal: Int) -> ArraySlice<DirectoryEdit> {
        self.retained.suffix(max(0, self.total - earlierTotal))
    }
}
