import ChatModel
import ClusterModel

/// A shard's last scrub and the one in progress.
package struct ScrubState: Hashable, Sendable {
    package enum Result: UInt16, Hashable, Sendable, CaseIterable {
        case ok = 1
        case repaired = 2
        case conflict = 3

        package var name: String {
            switch self {
            case .ok: "ok"
            case .repaired: "repaired"
            case .conflict: "conflict"
            }
        }
    }

    package struct Run: Hashable, Sendable {
        /// The entry at which the replicas hash their state.
        package let index: LogIndex
        package let since: Timestamp
    }

    package struct Outcome: Hashable, Sendable {
        package let at: Timestamp
        package let result: Result
    }

    package internal(set) var isRequested: Bool = false
    package internal(set) var running: Run?
    /// How often the scrub has been repeated after a repair.
    package internal(set) var repairs: UInt8 = 0
    package internal(set) var last: Outcome?

    package init() {}

    package var isPending: Bool { self.isRequested || self.running != nil }
}

extension ScrubState: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.isRequested)
        writer.write(self.repairs)
        writer.write(self.running != nil)
        if let running = self.running {
            writer.write(running.index)
            writer.write(running.since)
        }
        writer.write(tag: self.last?.result.rawValue ?? 0)
        if let last = self.last { writer.write(last.at) }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.isRequested = try reader.read(Bool.self)
        self.repairs = try reader.read()
        if try reader.read(Bool.self) { self.running = Run(index: try reader.read(), since: try reader.read()) }
        let number = try reader.readTag()
        guard number != 0 else { return }
        guard let result = Result(rawValue: number) else { throw .unknownKind(UInt64(number), of: "scrub result") }
        self.last = Outcome(at: try reader.read(), result: result)
    }
}
