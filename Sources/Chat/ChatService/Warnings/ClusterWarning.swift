import ChatModel
import ClusterModel

/// An entry of the list of what needs an operator.
package struct ClusterWarning: Sendable, Hashable {
    private static let bytesMax: Int = 4_096

    package let kind: WarningKind
    /// What is wrong, without a full stop.
    package let summary: String
    /// The same kind on another node is another fault, so a rolling restart is no lasting one.
    package let node: NodeID?

    package init(_ kind: WarningKind, _ summary: String, on node: NodeID? = nil) {
        self.kind = kind
        self.summary = String(summary.hasSuffix(".") ? summary.dropLast() : summary[...]).prefix(bytes: Self.bytesMax)
        self.node = node
    }

    package var message: String { "\(self.summary). \(self.kind.remedy) See \"\(self.kind.runbook)\" in the runbook." }
}

extension ClusterWarning: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.kind.rawValue)
        writer.write(self.summary)
        writer.write(self.node)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        guard let kind = WarningKind(rawValue: try reader.read(String.self, max: 64)) else { throw .invalid("warning") }
        self.init(kind, try reader.read(String.self, max: Self.bytesMax), on: try reader.readOptional())
    }
}
