import ClusterModel
import Testing

/// A value as it was released.
private struct Released: Wire, Equatable {
    var id: UInt64
    var name: String

    init(id: UInt64, name: String) { (self.id, self.name) = (id, name) }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(id: try reader.read(), name: try reader.read(String.self))
    }
    func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.name)
    }
}

/// The same value, two releases later.
private struct Grown: Wire, Extensible, Equatable {
    var id: UInt64
    var name: String
    var note: String?
    var isOn = false
    var limit: UInt16?
    var children: [Grown] = []
    var newest: Timestamp?

    static let taggedFields: [TaggedField<Self>] = [
        TaggedField(1, \.note, since: .sixth), TaggedField(2, \.isOn, since: .sixth),
        TaggedField(3, \.limit, since: .sixth), TaggedField(4, \.children, since: .sixth),
        TaggedField(300, \.newest, since: FeatureVersion(7)),
    ]

    func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(fieldsOf: self, before: self.name)
    }
}

extension Grown {
    init(from reader: inout ByteReader) throws(WireError) {
        self.id = try reader.read()
        let fields = try reader.readFields()
        self.name = try reader.read(String.self)
        try fields.assign(to: &self)
    }
}

/// A record of fixed-width fields only.
private struct Row: Wire, Extensible, Equatable {
    var id: UInt32
    var note: String?

    static let taggedFields: [TaggedField<Self>] = [TaggedField(1, \.note, since: .sixth)]

    func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(fieldsAtEndOf: self)
    }
}

extension Row {
    init(from reader: inout ByteReader) throws(WireError) {
        self.id = try reader.read()
        try reader.readFieldsAtEnd().assign(to: &self)
    }
}

@Suite struct TaggedFieldTests {
    private static let marker: [UInt8] = [0xff, 0, 0]
    private static let full = Grown(
        id: 0xff, name: "a", note: "", isOn: true, limit: 0, children: [Grown(id: 0xff, name: "b", note: "c")],
        newest: Timestamp(milliseconds: 5))

    /// A `Grown` with these bytes as its fields.
    private func encoded(fields: [UInt8]) -> [UInt8] {
        [UInt8](repeating: 0, count: 8) + Self.marker + [UInt8(fields.count)] + fields + [0]
    }

    @Test func `a value without tagged fields has its released bytes`() throws {
        let old = Released(id: 7, name: "ada").encoded
        #expect(Grown(id: 7, name: "ada").encoded == old)
        #expect(try Grown(encoded: old) == Grown(id: 7, name: "ada"))
    }

    @Test func `fields have this layout`() {
        let value = Grown(id: 0, name: "", note: "x", isOn: true, limit: 300)
        #expect(value.encoded == self.encoded(fields: [1, 1, 0x78, 2, 3, 0xac, 0x02]))
    }

    /// The id 0xff begins with the marker's bytes, and follows the previous element directly.
    @Test func `values with and without fields can share a list`() throws {
        let values = [Grown(id: 0xff, name: ""), Self.full, Grown(id: 0xff, name: "\u{0}\u{0}"), Self.full]
        var writer = ByteWriter()
        writer.write(values)
        var reader = ByteReader(writer.bytes)
        #expect(try reader.readArray(of: Grown.self) == values)
        #expect(reader.isAtEnd)
    }

    @Test func `no tag and no variable-length integer begins with the marker`() {
        var writer = ByteWriter()
        var collisions = 0
        // Each is followed by zeros, which is the worst case. Longer integers have a continuation bit in the second byte.
        for number in UInt16.min...UInt16.max {
            for isTag in [true, false] {
                writer.removeAll()
                if isTag { writer.write(tag: number) } else { writer.writeVariable(UInt64(number)) }
                writer.write(UInt16(0))
                if writer.bytes.starts(with: Self.marker) { collisions += 1 }
            }
        }
        #expect(collisions == 0)
    }

    @Test func `an unknown tag is an error and is not skipped`() {
        #expect(throws: WireError.unknownKind(9, of: "field of Grown")) {
            try Grown(encoded: self.encoded(fields: [2, 9]))
        }
    }

    @Test(arguments: [[], [2, 2], [2, 1, 0], [4, 0], [3, 0x80, 0x80, 0x04], [1, 5]] as [[UInt8]])
    func `fields that are empty, repeated, unordered, unset, too large or cut off are refused`(fields: [UInt8]) {
        #expect(throws: WireError.self) { try Grown(encoded: self.encoded(fields: fields)) }
    }

    @Test func `every truncation is an error`() {
        let bytes = Self.full.encoded
        for count in 0..<bytes.count {
            #expect(throws: WireError.self, "cut to \(count)") { try Grown(encoded: Array(bytes.prefix(count))) }
        }
    }

    @Test func `a writer knows the newest version among the fields that it wrote`() {
        var writer = ByteWriter()
        writer.write(Grown(id: 1, name: "a"))
        #expect(writer.taggedFieldsVersion == .first)
        writer.write(Grown(id: 1, name: "a", isOn: true))
        #expect(writer.taggedFieldsVersion == .sixth)
        writer.write(Grown(id: 1, name: "a", children: [Self.full]))
        writer.write(Grown(id: 1, name: "a", isOn: true))
        #expect(writer.taggedFieldsVersion == FeatureVersion(7))
        writer.removeAll()
        #expect(writer.taggedFieldsVersion == .first)
    }

    @Test(arguments: [nil, "a"] as [String?])
    func `a record may end with fields, but then cannot be nested`(note: String?) throws {
        let row = Row(id: 0xff, note: note)
        #expect(try Row(encoded: row.encoded) == row)
        var reader = ByteReader(row.encoded + row.encoded)
        #expect(throws: WireError.self) { try Row(from: &reader) }
    }
}
