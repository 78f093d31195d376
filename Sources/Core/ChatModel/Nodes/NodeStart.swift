import ClusterModel

/// What a process says when it has started with a node's data directory.
package struct NodeStart: Hashable, Sendable {
    package let node: NodeID
    package let boot: BootCounter
    /// Random in each process.
    package let nonce: UInt64
    package let address: PeerAddress
    package let clientAddress: String
    package let versions: FeatureRange

    package init(
        node: NodeID, boot: BootCounter, nonce: UInt64, address: PeerAddress, clientAddress: String,
        versions: FeatureRange
    ) {
        self.node = node
        self.boot = boot
        self.nonce = nonce
        self.address = address
        self.clientAddress = clientAddress
        self.versions = versions
    }
}

extension NodeStart: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.node)
        writer.write(self.boot)
        writer.write(self.nonce)
        writer.write(self.address)
        writer.write(self.clientAddress)
        writer.write(self.versions)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            node: try reader.read(), boot: try reader.read(), nonce: try reader.read(), address: try reader.read(),
            clientAddress: try reader.read(String.self, max: 300), versions: try reader.read())
    }
}
