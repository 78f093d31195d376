import ClusterModel

/// How full and how busy a node's machine is.
package struct NodeUsage: Sendable, Hashable, Wire {
    /// Of the file system that holds the data directory.
    package let diskBytes: UInt64
    package let diskFreeBytes: UInt64
    /// The load average of the last minute; 100 is one core's work.
    package let loadPercent: UInt64
    package let cores: UInt64
    /// Set only from the fifth data version on, because older nodes cannot decode it.
    package var disk: DiskStatus?

    package init(diskBytes: UInt64, diskFreeBytes: UInt64, loadPercent: UInt64, cores: UInt64) {
        self.diskBytes = diskBytes
        self.diskFreeBytes = diskFreeBytes
        self.loadPercent = loadPercent
        self.cores = cores
    }

    package func encode(into writer: inout ByteWriter) {
        for figure in [self.diskBytes, self.diskFreeBytes, self.loadPercent, self.cores] {
            writer.writeVariable(figure)
        }
        self.disk?.encode(into: &writer)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            diskBytes: try reader.readVariable(), diskFreeBytes: try reader.readVariable(),
            loadPercent: try reader.readVariable(), cores: try reader.readVariable())
        if !reader.isAtEnd { self.disk = try DiskStatus(from: &reader) }
    }
}

extension NodeUsage {
    package enum DiskCondition: String, Sendable, CaseIterable {
        case ok, low, slow, full
    }

    /// This begins well before uploads are refused. The log cannot grow with less than a segment of 64 MiB.
    var isLow: Bool { self.diskFreeBytes < max(min(self.diskBytes / 10, 5 << 30), 64 << 20) }

    package var condition: DiskCondition {
        switch self.disk?.state {
        case .full?: .full
        case .slow?: .slow
        case .ok?, nil: self.isLow ? .low : .ok
        }
    }
}

/// Whether a node's disk takes writes, and what is left of its reserve.
package struct DiskStatus: Sendable, Hashable, Wire {
    package enum Reserve: String, Sendable, Hashable, CaseIterable {
        /// The disk has so much room that the node holds no reserve.
        case unneeded
        case held
        /// An operator has released it, or the disk has never had room for it.
        case released
    }

    package let state: NodeCondition.Disk
    package let reserve: Reserve

    package init(state: NodeCondition.Disk, reserve: Reserve) {
        self.state = state
        self.reserve = reserve
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.state.rawValue)
        writer.write(self.reserve.rawValue)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        guard let state = NodeCondition.Disk(rawValue: try reader.read(String.self, max: 32)),
            let reserve = Reserve(rawValue: try reader.read(String.self, max: 32))
        else { throw .invalid("disk status") }
        self.init(state: state, reserve: reserve)
    }
}
