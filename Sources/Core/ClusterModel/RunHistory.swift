/// A point in the life of a data directory: one process, and how far its log had advanced.
package struct RunMark: Hashable, Sendable {
    package let boot: BootCounter
    /// Random in each process. Zero when it is not known.
    package let nonce: UInt64
    /// Rises while the process writes to its log.
    package var progress: UInt64

    package init(boot: BootCounter, nonce: UInt64, progress: UInt64 = 0) {
        self.boot = boot
        self.nonce = nonce
        self.progress = progress
    }
}

/// The runs that a data directory has been through, and the last mark that each peer announced.
///
/// A node stores a mark before it announces it. So if a peer remembers a mark that the node's own history lacks, the
/// node's data was rolled back or copied. Restarting a copy adds new runs but never the missing one.
package struct RunHistory: Hashable, Sendable {
    package static let runsMax = 1_000

    package let node: NodeID
    /// Oldest first. Never empty.
    private var runs: [RunMark]
    private var peers: [NodeID: RunMark] = [:]
    /// The peer addresses of all members, this node included. A starting node asks them before it opens its log.
    package var addresses: [PeerAddress] = []

    package init(node: NodeID, boot: BootCounter, nonce: UInt64) {
        self.node = node
        self.runs = [RunMark(boot: boot, nonce: nonce)]
    }

    package var current: RunMark { self.runs[self.runs.count - 1] }

    /// Records a new process. A run with the same boot counter crashed before it stored the counter, and is replaced.
    package mutating func begin(boot: BootCounter, nonce: UInt64) {
        self.runs = self.runs.filter { $0.boot < boot }.suffix(Self.runsMax - 1) + [RunMark(boot: boot, nonce: nonce)]
    }

    package mutating func advance() { self.runs[self.runs.count - 1].progress += 1 }

    /// Whether `mark`, which a peer remembers of this node, proves that this data directory lacks writes.
    ///
    /// An earlier run that is not recorded proves nothing: it is too old, or it was a version that kept no history.
    package func lacks(_ mark: RunMark) -> Bool {
        guard let run = self.runs.last(where: { $0.boot == mark.boot }) else { return mark.boot > self.current.boot }
        return (mark.nonce != 0 && mark.nonce != run.nonce) || mark.progress > run.progress
    }

    /// Whether that process ran on this data directory, or on the one that it was copied from.
    package func includes(boot: BootCounter, nonce: UInt64) -> Bool {
        self.runs.contains { $0.boot == boot && $0.nonce == nonce }
    }

    package func lastMark(of peer: NodeID) -> RunMark? { self.peers[peer] }

    /// - Returns: Whether the mark is newer than the one that was known.
    @discardableResult
    package mutating func note(_ mark: RunMark, of peer: NodeID) -> Bool {
        if let known = self.peers[peer] {
            let isSameRun = mark.boot == known.boot && mark.nonce == known.nonce
            guard mark.boot > known.boot || (isSameRun && mark.progress > known.progress) else { return false }
        }
        self.peers[peer] = mark
        return true
    }
}

extension RunMark: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.boot)
        writer.write(self.nonce)
        writer.writeVariable(self.progress)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(boot: try reader.read(), nonce: try reader.read(), progress: try reader.readVariable())
    }
}

extension RunHistory: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.node)
        writer.write(self.runs)
        writer.writeCount(self.peers.count)
        for (peer, mark) in self.peers.sorted(by: { $0.key < $1.key }) {
            writer.write(peer)
            writer.write(mark)
        }
        writer.write(self.addresses)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.node = try reader.read()
        self.runs = try reader.readArray(bytesEach: 10)
        guard !self.runs.isEmpty else { throw .invalid("empty run history") }
        for _ in 0..<(try reader.readCount(bytesEach: 26)) {
            let peer: NodeID = try reader.read()
            self.peers[peer] = try reader.read(RunMark.self)
        }
        self.addresses = try reader.readArray(bytesEach: 3)
    }
}
