// A tag is the number in front of a value that says which case of its table follows.
//
//     0 to 254        u8
//     255 to 65,535   255 · u16

extension ByteWriter {
    /// The first byte of every tag that does not fit in one.
    @inlinable
    public static var tagEscape: UInt8 { 255 }

    @inlinable
    public mutating func write(tag: UInt16) {
        guard tag >= Self.tagEscape else { return self.write(UInt8(truncatingIfNeeded: tag)) }
        self.write(Self.tagEscape)
        self.write(tag)
    }
}

extension ByteReader {
    /// - Throws: `.invalid` for the long form of a short tag, so that each number has one encoding.
    @inlinable
    public mutating func readTag() throws(WireError) -> UInt16 {
        let first = try self.read(UInt8.self)
        guard first == ByteWriter.tagEscape else { return UInt16(first) }
        let tag = try self.read(UInt16.self)
        guard tag >= ByteWriter.tagEscape else { throw .invalid("escaped tag below 255") }
        return tag
    }
}

/// An enumeration whose binary form is its raw value as a tag.
public protocol ByteCoded: RawRepresentable, Wire where RawValue == UInt16 {
    /// Names the type in a decoding error.
    static var wireName: StaticStringName { get }
}

extension ByteCoded {
    @inlinable
    public init(tag: UInt16) throws(WireError) {
        guard let value = Self(rawValue: tag) else { throw .unknownKind(UInt64(tag), of: Self.wireName) }
        self = value
    }

    @inlinable
    public func encode(into writer: inout ByteWriter) { writer.write(tag: self.rawValue) }
    @inlinable
    public init(from reader: inout ByteReader) throws(WireError) { try self.init(tag: try reader.readTag()) }

    /// As `encoded`, without spare capacity: for keys that stay in memory.
    @inlinable
    public var tagBytes: [UInt8] {
        var writer = ByteWriter()
        writer.write(tag: self.rawValue)
        return writer.bytes
    }
}
