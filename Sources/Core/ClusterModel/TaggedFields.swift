// Fields that a value gains after its layout was released. A value without any keeps exactly its released bytes.
//
//     ff 00 00 · length var · (tag · value) for each field that is set, by ascending tag
//
// No tag, bool, count or variable-length integer is ever written as ff 00 00. In front of one of these the fields are
// therefore unambiguous, also when the value is nested in another one or in a list.

/// A value that can have tagged fields. docs/internals/schema.md shows how to add one.
package protocol Extensible: Sendable {
    /// By ascending tag. A released tag keeps its type and its meaning.
    static var taggedFields: [TaggedField<Self>] { get }
}

/// A property of `Owner` that is stored only when it is set: not nil, not false and not empty.
package struct TaggedField<Owner>: Sendable {
    package let tag: UInt16
    /// The first data version whose nodes can read it.
    package let since: FeatureVersion
    fileprivate let isSet: @Sendable (Owner) -> Bool
    fileprivate let write: @Sendable (Owner, inout ByteWriter) -> Void
    fileprivate let read: @Sendable (inout Owner, inout ByteReader) throws(WireError) -> Void

    private init<Value>(
        _ tag: UInt16, _ path: any WritableKeyPath<Owner, Value> & Sendable, since: FeatureVersion,
        isSet: @escaping @Sendable (Value) -> Bool, write: @escaping @Sendable (Value, inout ByteWriter) -> Void,
        read: @escaping @Sendable (inout ByteReader) throws(WireError) -> Value
    ) {
        precondition(since >= .sixth, "tagged field \(tag) of \(Owner.self) in data version \(since.rawValue)")
        self.tag = tag
        self.since = since
        self.isSet = { isSet($0[keyPath: path]) }
        self.write = { write($0[keyPath: path], &$1) }
        self.read = { owner, reader throws(WireError) in owner[keyPath: path] = try read(&reader) }
    }

    package init<Value: Wire>(
        _ tag: UInt16, _ path: any WritableKeyPath<Owner, Value?> & Sendable, since: FeatureVersion
    ) {
        self.init(
            tag, path, since: since, isSet: { $0 != nil }, write: { $0?.encode(into: &$1) },
            read: { reader throws(WireError) in try Value(from: &reader) })
    }

    package init<Element: Wire>(
        _ tag: UInt16, _ path: any WritableKeyPath<Owner, [Element]> & Sendable, since: FeatureVersion
    ) {
        self.init(
            tag, path, since: since, isSet: { !$0.isEmpty }, write: { $1.write($0) },
            read: { reader throws(WireError) in try reader.readArray() })
    }

    /// The tag alone stands for true.
    package init(_ tag: UInt16, _ path: any WritableKeyPath<Owner, Bool> & Sendable, since: FeatureVersion) {
        self.init(tag, path, since: since, isSet: { $0 }, write: { _, _ in }, read: { _ in true })
    }

    package init<Number: FixedWidthInteger & UnsignedInteger & Sendable>(
        _ tag: UInt16, _ path: any WritableKeyPath<Owner, Number?> & Sendable, since: FeatureVersion
    ) {
        self.init(
            tag, path, since: since, isSet: { $0 != nil }, write: { $1.writeVariable(UInt64($0 ?? 0)) },
            read: { reader throws(WireError) in
                guard let number = Number(exactly: try reader.readVariable()) else { throw .invalid("tagged number") }
                return number
            })
    }
}

/// The tagged fields that a decoder has met before it could create their value.
package struct EncodedFields: Sendable {
    /// nil if there were none.
    fileprivate let reader: ByteReader?

    /// - Throws: `.unknownKind` for a field of a later version: skipping it would let replicas differ.
    package func assign<Owner: Extensible>(to owner: inout Owner) throws(WireError) {
        guard var reader = self.reader else { return }
        let fields: [TaggedField<Owner>] = Owner.taggedFields
        var previous: Int = -1
        repeat {
            let tag: UInt16 = try reader.readTag()
            guard let index = fields.firstIndex(where: { $0.tag == tag }) else {
                throw .unknownKind(UInt64(tag), of: StaticStringName(stringLiteral: "field of \(Owner.self)"))
            }
            try fields[index].read(&owner, &reader)
            // A value has one encoding, because replicas compare and hash bytes.
            guard index > previous, fields[index].isSet(owner) else { throw .invalid("tagged fields") }
            previous = index
        } while !reader.isAtEnd
    }

    package var isEmpty: Bool { self.reader == nil }
}

extension ByteWriter {
    /// Writes the tagged fields of `owner`, and then `next`, one of its released fields. The overloads admit only types
    /// whose bytes cannot be mistaken for tagged fields; an id or a fixed-width integer could be.
    package mutating func write(fieldsOf owner: some Extensible, before next: some ByteCoded) {
        self.writeFields(of: owner)
        self.write(next)
    }
    package mutating func write(fieldsOf owner: some Extensible, before next: Bool) {
        self.writeFields(of: owner)
        self.write(next)
    }
    package mutating func write(fieldsOf owner: some Extensible, before next: String) {
        self.writeFields(of: owner)
        self.write(next)
    }
    package mutating func write(fieldsOf owner: some Extensible, before next: [some Wire]) {
        self.writeFields(of: owner)
        self.write(next)
    }
    package mutating func write(fieldsOf owner: some Extensible, beforeOptional next: (some Wire)?) {
        self.writeFields(of: owner)
        self.write(next)
    }
    package mutating func write(fieldsOf owner: some Extensible, beforeVariable next: UInt64) {
        self.writeFields(of: owner)
        self.writeVariable(next)
    }

    /// For a value that is never followed by another, such as a whole record. `readFieldsAtEnd` checks that.
    package mutating func write(fieldsAtEndOf owner: some Extensible) { self.writeFields(of: owner) }

    private mutating func writeFields<Owner: Extensible>(of owner: Owner) {
        let fields: [TaggedField<Owner>] = Owner.taggedFields
        guard fields.contains(where: { $0.isSet(owner) }) else { return }
        precondition(zip(fields, fields.dropFirst()).allSatisfy { $0.tag < $1.tag }, "\(Owner.self): tags must ascend")
        var body = ByteWriter()
        for field in fields where field.isSet(owner) {
            body.write(tag: field.tag)
            field.write(owner, &body)
            body.fieldsVersion = max(body.fieldsVersion, field.since.rawValue)
        }
        self.write(Self.tagEscape)
        self.write(UInt16(0))
        self.write(body.bytes)
        self.fieldsVersion = max(self.fieldsVersion, body.fieldsVersion)
    }

    /// The first data version whose nodes can read all tagged fields that this writer has written.
    package var taggedFieldsVersion: FeatureVersion { max(.first, FeatureVersion(self.fieldsVersion)) }
}

extension ByteReader {
    /// Reads the tagged fields that `ByteWriter.write(fieldsOf:before:)` may have put in front of the next field.
    package mutating func readFields() throws(WireError) -> EncodedFields {
        // A final ff 00 is a truncated marker, which would otherwise pass for an overlong variable-length integer.
        guard self.remaining >= 2, self.bytes[self.offset] == ByteWriter.tagEscape, self.bytes[self.offset + 1] == 0,
            self.remaining == 2 || self.bytes[self.offset + 2] == 0
        else { return EncodedFields(reader: nil) }
        _ = try self.take(3)
        return EncodedFields(reader: ByteReader(self.bytes, in: try self.readRange()))
    }

    /// Reads what `ByteWriter.write(fieldsAtEndOf:)` has written.
    package mutating func readFieldsAtEnd() throws(WireError) -> EncodedFields {
        let fields: EncodedFields = try self.readFields()
        guard self.isAtEnd else { throw .trailingBytes(self.remaining) }
        return fields
    }
}
