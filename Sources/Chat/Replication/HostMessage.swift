// What hosts say to each other beside Raft: pieces of snapshots, and what became of a replica.

import ClusterModel
import Projections
import Raft

/// What a snapshot stands for, and how to tell that it has arrived whole.
package struct SnapshotManifest: Hashable, Sendable {
    package let point: SnapshotPoint
    package let file: SnapshotFile

    package init(point: SnapshotPoint, file: SnapshotFile) {
        self.point = point
        self.file = file
    }

    /// Names the bytes, whoever sends them: whoever offers the same ones may go on where another stopped.
    package var id: SnapshotID {
        SnapshotID(self.file.digest.prefix(8).reduce(0) { $0 << 8 | UInt64($1) })
    }
}

/// The first eight bytes of a snapshot's digest.
package struct SnapshotID: Hashable, Sendable {
    package let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// Why a replica takes no snapshot now.
package enum SnapshotRefusal: UInt16, Sendable {
    /// As many arrive there as may at once: ask again in a moment.
    case busy = 1
    /// No such replica lives there.
    case unknownReplica = 2
    /// The tables are newer than that node's version.
    case unknownSchema = 3
    case diskFull = 4
    /// What arrived is not what was promised, or could not be written.
    case failed = 5
}

/// One word between the hosts of two replicas of one shard. Lossy, as Raft's: what matters is said again.
package struct HostMessage: Sendable, Hashable {
    /// Foreign messages are refused whole.
    package let cluster: ClusterID
    package let shard: ShardID
    package let from: Replica
    package let to: Replica
    package let body: Body

    package init(cluster: ClusterID, shard: ShardID, from: Replica, to: Replica, body: Body) {
        self.cluster = cluster
        self.shard = shard
        self.from = from
        self.to = to
        self.body = body
    }

    package enum Body: Hashable, Sendable {
        /// Sender: these bytes are for you. Answered with `.progress`, `.taken` or `.refused`.
        case offer(SnapshotManifest)
        case chunk(SnapshotID, offset: UInt64, bytes: [UInt8])
        /// Receiver: everything below `offset` is here. `rewind`: send on from there, whatever is under way.
        case progress(SnapshotID, offset: UInt64, rewind: Bool)
        /// Receiver: the replica stands at this index or beyond; nothing more is needed.
        case taken(SnapshotID, through: LogIndex)
        case refused(SnapshotID, SnapshotRefusal)
        /// A replica whose projection is gone, though its log is whole: any replica may offer it one.
        case stateWanted(above: LogIndex)
        /// A replica that hears no leader, or was told that it was left out: is it a member still?
        case membershipAsked
        /// The leader, after proving that it leads: the configuration committed at this index has no such replica.
        case leftOut(at: LogIndex)
        /// A replica whose term and vote are lost. It must not take part again; the leader replaces it.
        case lost
        /// The leader asks about the scrub at this index, or with zero, whether one may begin. Since data version 5.
        case scrubAsked(at: LogIndex)
        case scrubReport(at: LogIndex, ScrubReport)
        /// A follower's state hash differs from the one in its leader's heartbeat.
        case stateDiffers
        /// A replica that has no leader asks another for the committed entries that it lacks. Since data version 6.
        case entriesWanted(after: LogIndex)
        case entries([Entry], GroupIncarnation, Term)
        /// A damaged replica asks another for rows that it cannot read. These three exist since data version 6.
        case rowsWanted(RowSpan, GroupIncarnation)
        /// Nil if the sender cannot give the beginning of that span.
        case rows(RowSpan, LentRows?)
        /// A replica was repaired with borrowed rows, so the replicas are to be compared.
        case scrubWanted
    }

    /// A chunk's bytes; the transport's frame holds one with room to spare.
    package static let chunkBytesMax = 256 << 10
}

extension HostMessage: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.cluster)
        writer.write(self.shard)
        writer.write(self.from)
        writer.write(self.to)
        writer.write(self.body)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            cluster: try reader.read(), shard: try reader.read(), from: try reader.read(), to: try reader.read(),
            body: try reader.read())
    }
}

extension SnapshotManifest: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.point)
        writer.write(self.file)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(point: try reader.read(), file: try reader.read())
        guard self.point.index == self.file.appliedIndex, self.point.index > .zero, self.file.bytes > 0,
            self.point.configuration.isWellFormed
        else { throw .invalid("snapshot manifest") }
    }
}

extension SnapshotID: Wire {
    package func encode(into writer: inout ByteWriter) { writer.write(self.rawValue) }
    package init(from reader: inout ByteReader) throws(WireError) { self.init(try reader.read()) }
}

extension SnapshotRefusal: ByteCoded {
    package static var wireName: StaticStringName { "snapshot refusal" }
}

extension HostMessage.Body: Wire {
    /// For ever.
    private enum Kind: UInt16, ByteCoded {
        case offer = 1
        case chunk = 2
        case progress = 3
        case taken = 4
        case refused = 5
        case stateWanted = 6
        case membershipAsked = 7
        case leftOut = 8
        case lost = 9
        case scrubAsked = 10
        case scrubReport = 11
        case stateDiffers = 12
        case entriesWanted = 13
        case entries = 14
        case rowsWanted = 15
        case rows = 16
        case scrubWanted = 17
        static var wireName: StaticStringName { "host message" }
    }

    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .offer(let manifest):
            writer.write(Kind.offer)
            writer.write(manifest)
        case .chunk(let id, let offset, let bytes):
            writer.write(Kind.chunk)
            writer.write(id)
            writer.writeVariable(offset)
            writer.write(bytes)
        case .progress(let id, let offset, let rewind):
            writer.write(Kind.progress)
            writer.write(id)
            writer.writeVariable(offset)
            writer.write(rewind)
        case .taken(let id, let index):
            writer.write(Kind.taken)
            writer.write(id)
            writer.write(index)
        case .refused(let id, let refusal):
            writer.write(Kind.refused)
            writer.write(id)
            writer.write(refusal)
        case .stateWanted(let index):
            writer.write(Kind.stateWanted)
            writer.write(index)
        case .membershipAsked: writer.write(Kind.membershipAsked)
        case .leftOut(let index):
            writer.write(Kind.leftOut)
            writer.write(index)
        case .lost: writer.write(Kind.lost)
        case .scrubAsked(let index):
            writer.write(Kind.scrubAsked)
            writer.write(index)
        case .scrubReport(let index, let report):
            writer.write(Kind.scrubReport)
            writer.write(index)
            writer.write(report)
        case .stateDiffers: writer.write(Kind.stateDiffers)
        case .entriesWanted(let index):
            writer.write(Kind.entriesWanted)
            writer.write(index)
        case .entries(let entries, let incarnation, let term):
            writer.write(Kind.entries)
            writer.write(entries)
            writer.write(incarnation)
            writer.write(term)
        case .rowsWanted(let span, let incarnation):
            writer.write(Kind.rowsWanted)
            writer.write(span)
            writer.write(incarnation)
        case .rows(let span, let lent):
            writer.write(Kind.rows)
            writer.write(span)
            writer.write(lent)
        case .scrubWanted: writer.write(Kind.scrubWanted)
        }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.read(Kind.self) {
        case .offer: self = .offer(try reader.read())
        case .chunk:
            self = .chunk(
                try reader.read(), offset: try reader.readVariable(),
                bytes: try reader.readBytes(max: HostMessage.chunkBytesMax))
        case .progress:
            self = .progress(try reader.read(), offset: try reader.readVariable(), rewind: try reader.read(Bool.self))
        case .taken: self = .taken(try reader.read(), through: try reader.read())
        case .refused: self = .refused(try reader.read(), try reader.read())
        case .stateWanted: self = .stateWanted(above: try reader.read())
        case .membershipAsked: self = .membershipAsked
        case .leftOut: self = .leftOut(at: try reader.read())
        case .lost: self = .lost
        case .scrubAsked: self = .scrubAsked(at: try reader.read())
        case .scrubReport: self = .scrubReport(at: try reader.read(), try reader.read())
        case .stateDiffers: self = .stateDiffers
        case .entriesWanted: self = .entriesWanted(after: try reader.read())
        case .entries: self = .entries(try reader.readArray(bytesEach: 3), try reader.read(), try reader.read())
        case .rowsWanted: self = .rowsWanted(try reader.read(RowSpan.self), try reader.read(GroupIncarnation.self))
        case .rows: self = .rows(try reader.read(RowSpan.self), try reader.readOptional(LentRows.self))
        case .scrubWanted: self = .scrubWanted
        }
    }
}
