import ClusterModel
import Synchronization

/// Reads for shards that the receiver leads. From data version 5.
package struct ReadBatch: Wire, Sendable {
    /// With 200 channels in each read, a batch still fits into a frame.
    static let requestsMax = 128

    package let requests: [ReadRequest]

    init(_ requests: [ReadRequest]) { self.requests = requests }

    package func encode(into writer: inout ByteWriter) { writer.write(self.requests) }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.requests = try reader.readArray(bytesEach: 4)
    }
}

package struct ReadBatchReply: Wire, Sendable {
    /// In the order of the requests.
    package let replies: [ReadReply]

    init(_ replies: [ReadReply]) { self.replies = replies }

    package func encode(into writer: inout ByteWriter) { writer.write(self.replies) }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.replies = try reader.readArray(bytesEach: 1)
    }
}

/// Collects one value for each index, from any threads, and completes with the last. The first value of an index counts.
final class Gathering<Value: Sendable>: Sendable {
    private struct State {
        var values: [Value?]
        var missing: Int
        var complete: (@Sendable ([Value]) -> Void)?
    }
    private let state: Mutex<State>

    init(count: Int, _ complete: @escaping @Sendable ([Value]) -> Void) {
        let values = [Value?](repeating: nil, count: count)
        self.state = Mutex(State(values: values, missing: count, complete: count == 0 ? nil : complete))
        if count == 0 { complete([]) }
    }

    func set(_ value: Value, at index: Int) {
        let finished = self.state.withLock { state -> State? in
            guard state.missing > 0, state.values[index] == nil else { return nil }
            state.values[index] = value
            state.missing -= 1
            guard state.missing == 0 else { return nil }
            // A timer may hold this object for longer than the values are needed.
            defer { state = State(values: [], missing: 0, complete: nil) }
            return state
        }
        if let finished { finished.complete?(finished.values.compactMap { $0 }) }
    }
}
