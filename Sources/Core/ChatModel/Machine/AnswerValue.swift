import ClusterModel

/// A query's result of any type. It is encoded only if it travels to another node.
///
/// The bytes do not name the type: the node that asked knows it from its query.
package struct AnswerValue: Sendable {
    private enum Storage: Sendable {
        case local(any LocalValue)
        case received([UInt8])
    }

    private let storage: Storage

    package init<Value: Sendable>(_ value: Value, write: @escaping @Sendable (Value, inout ByteWriter) -> Void) {
        self.storage = .local(TypedValue(value: value, write: write))
    }

    /// - Throws: if this is not exactly one value of that type.
    package func value<Value: Sendable>(
        read: (inout ByteReader) throws(WireError) -> Value
    ) throws(WireError) -> Value {
        switch self.storage {
        case .local(let local):
            guard let typed = local as? TypedValue<Value> else { throw .invalid("type of a query's result") }
            return typed.value
        case .received(let bytes):
            var reader = ByteReader(bytes)
            let value = try read(&reader)
            guard reader.isAtEnd else { throw .trailingBytes(reader.remaining) }
            return value
        }
    }
}

extension AnswerValue: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.writeFrame { writer in
            switch self.storage {
            case .local(let local): local.encode(into: &writer)
            case .received(let bytes): bytes.withUnsafeBytes { writer.append(raw: $0) }
            }
        }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        let range = try reader.readFrame()
        self.storage = .received(Array(reader.array[range]))
    }
}

/// By the binary form, so that a value equals its received copy.
extension AnswerValue: Hashable {
    package static func == (left: Self, right: Self) -> Bool { left.encoded == right.encoded }
    package func hash(into hasher: inout Hasher) { hasher.combine(self.encoded) }
}

private protocol LocalValue: Sendable {
    func encode(into writer: inout ByteWriter)
}

private struct TypedValue<Value: Sendable>: LocalValue {
    let value: Value
    let write: @Sendable (Value, inout ByteWriter) -> Void

    func encode(into writer: inout ByteWriter) { self.write(self.value, &writer) }
}
