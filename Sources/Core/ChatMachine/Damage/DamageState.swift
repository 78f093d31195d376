import ClusterModel

/// The state of a damaged replica, as the runbook names it. Earlier cases have remedies that lose less.
package enum DamageState: String, Sendable, CaseIterable {
    /// Another voter may be intact. Only the status knows this, because it sees all replicas.
    case repairByPeer = "repair_by_peer"
    /// The backup archive may help, but the last attempt to read it failed.
    case waitingForArchive = "waiting_for_archive"
    /// The node has a source left to try.
    case repairing
    /// None of the other states applies.
    case unknown
    /// A committed entry needs rows that no source has.
    case stoppedAtLostHistory = "stopped_at_lost_history"
    /// No source has some rows, and the shard serves the rest.
    case lostHistory = "lost_history"
    /// The only copy of the log has lost acknowledged entries.
    case lostLogEntries = "lost_log_entries"
    /// The only copy of the file cannot be loaded.
    case refusedFile = "refused_file"
    /// No source has records that the shard cannot do without.
    case lostState = "lost_state"

    /// Nodes before data version 7 send only a sentence.
    package init(olderReport text: String) {
        if text.hasSuffix("a repair is in progress") {
            self = text.contains("the backup archive has not repaired it yet") ? .waitingForArchive : .repairing
        } else if text.hasSuffix("this history can be given up") {
            self = text.contains("the replica is stopped") ? .stoppedAtLostHistory : .lostHistory
        } else if text.hasSuffix("no other replica has them") {
            self = .lostLogEntries
        } else {
            self = text.contains("no other replica exists") ? .refusedFile : .unknown
        }
    }
}

extension DamageState: Wire {
    package func encode(into writer: inout ByteWriter) { writer.write(self.rawValue) }

    package init(from reader: inout ByteReader) throws(WireError) {
        self = Self(rawValue: try reader.read(String.self, max: 64)) ?? .unknown
    }
}
