import BackupArchive

/// Where and how often a node with `--backup-to` writes.
package struct BackupSettings: Sendable {
    package let archive: Archive
    let interval: Duration
    let keep: Duration
    let retention: LongRetention.Request
    let calls: ArchiveCalls
    let dataDirectory: String

    package init(
        archive: Archive, interval: Duration, keep: Duration, retention: LongRetention.Request, dataDirectory: String
    ) {
        let calls = ArchiveCalls()
        self.calls = calls
        self.archive = archive.with(store: WatchedStore(store: archive.store, calls: calls))
        // Erased text can expire only after a point has recorded the erasure.
        self.interval = min(interval, keep / 2)
        self.keep = keep
        self.retention = retention
        self.dataDirectory = dataDirectory
    }

    /// A write that waits longer for its point shows as a fault, and later as a gap in `roost backup list`.
    var lagMax: Duration { self.interval + .seconds(300) }

    /// How often a writer without new points checks that the archive and its last point are still there.
    var checkInterval: Duration { min(max(self.interval, .seconds(2)), .seconds(30)) }

    /// How often the writer looks for new writes. It is also the precision of the lag.
    var pollInterval: Duration { min(max(self.interval / 5, .seconds(1)), .seconds(5)) }
}
