import ClusterModel

/// How full and how busy a node's machine is.
package struct NodeUsage: Sendable, Hashable, Wire {
    /// Of the file system that holds the data directory.
    package let diskBytes: UInt64
    package let diskFreeBytes: UInt64
    /// The load average of the last minute; 100 is one core's work.
    package let loadPercent: UInt64
    package let cores: UInt64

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
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            diskBytes: try reader.readVariable(), diskFreeBytes: try reader.readVariable(),
            loadPercent: try reader.readVariable(), cores: try reader.readVariable())
    }
}
