import ChatModel
import ClusterModel

/// What a node says about its part in the backup.
package struct WriterReport: Hashable, Sendable {
    package enum Role: UInt16, Hashable, Sendable, ByteCoded {
        /// The node has no `--backup-to`.
        case off = 1
        case standby = 2
        case writer = 3
        package static var wireName: StaticStringName { "WriterReport.Role" }
    }

    var role: Role
    /// The epoch of the writer's lease.
    var epoch: UInt64 = 0
    var archive = ""
    var point: Timestamp?
    /// Whether the archive has been up to date at least once under this lease.
    var hasCaughtUp = false
    var lagSeconds: UInt64 = 0
    /// Why the last attempt failed; empty if it succeeded.
    var error = ""
    /// For how long the archive has been failing. Faults of the cluster do not count: no other node would do better.
    var archiveDownSeconds: UInt64 = 0
}

extension WriterReport: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.role)
        writer.writeVariable(self.epoch)
        writer.write(self.archive)
        writer.write(self.point)
        writer.write(self.hasCaughtUp)
        writer.writeVariable(self.lagSeconds)
        writer.write(self.error)
        writer.writeVariable(self.archiveDownSeconds)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            role: try reader.read(), epoch: try reader.readVariable(), archive: try reader.read(),
            point: try reader.readOptional(), hasCaughtUp: try reader.read(), lagSeconds: try reader.readVariable(),
            error: try reader.read(), archiveDownSeconds: try reader.readVariable())
    }
}

/// Asks the writer for a new point.
package struct PointRequest: Hashable, Sendable, Wire {
    let waitMilliseconds: UInt32

    init(waitMilliseconds: UInt32) { self.waitMilliseconds = waitMilliseconds }

    package func encode(into writer: inout ByteWriter) { writer.write(self.waitMilliseconds) }
    package init(from reader: inout ByteReader) throws(WireError) { self.waitMilliseconds = try reader.read() }
}

/// What an operator can ask of the writer besides a point.
package enum WriterOrder: UInt16, Hashable, Sendable, ByteCoded {
    case accept = 1
    case scrub = 2
    package static var wireName: StaticStringName { "WriterOrder" }
}

package struct PointReply: Hashable, Sendable, Wire {
    /// Whether a point that was taken after the request is in the archive.
    let isDone: Bool
    let report: WriterReport

    init(isDone: Bool, report: WriterReport) {
        self.isDone = isDone
        self.report = report
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.isDone)
        writer.write(self.report)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(isDone: try reader.read(), report: try reader.read())
    }
}
