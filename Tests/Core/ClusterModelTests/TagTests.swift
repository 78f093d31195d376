import ClusterModel
import Testing

@Suite struct TagTests {
    private enum Table: UInt16, ByteCoded {
        case short = 254
        case first = 255
        case long = 300
        static var wireName: StaticStringName { "Table" }
    }

    @Test func `a long number needs nothing but its case`() throws {
        for (value, bytes) in [(Table.short, [254]), (.first, [255, 255, 0]), (.long, [255, 44, 1])]
            as [(Table, [UInt8])]
        {
            #expect(value.encoded == bytes && value.tagBytes == bytes)
            #expect(try Table(encoded: bytes) == value)
        }
    }

    @Test func `every number comes back, and those below 255 are their own byte`() throws {
        var writer = ByteWriter()
        for tag in 0...UInt16.max { writer.write(tag: tag) }
        #expect(writer.bytes.starts(with: 0...254))
        var reader = ByteReader(writer.bytes)
        #expect(try (0...UInt16.max).allSatisfy { try reader.readTag() == $0 })
        #expect(reader.isAtEnd)
    }

    @Test func `a short number has no long form`() {
        for number in UInt8(0)...254 {
            #expect(throws: WireError.invalid("escaped tag below 255")) { try Table(encoded: [255, number, 0]) }
        }
    }

    @Test func `a truncated tag is an error`() {
        #expect(throws: WireError.truncated(needed: 2, remaining: 0)) { try Table(encoded: [255]) }
        #expect(throws: WireError.truncated(needed: 2, remaining: 1)) { try Table(encoded: [255, 44]) }
    }

    @Test func `an unknown long number is reported like an unknown short one`() {
        #expect(throws: WireError.unknownKind(44, of: "Table")) { try Table(encoded: [44]) }
        #expect(throws: WireError.unknownKind(301, of: "Table")) { try Table(encoded: [255, 45, 1]) }
    }
}
