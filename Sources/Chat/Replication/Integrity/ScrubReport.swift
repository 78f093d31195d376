import ClusterModel

/// What a replica tells its leader about a scrub.
package enum ScrubReport: Hashable, Sendable {
    /// It could take part, but has no result for this scrub.
    case idle
    /// It is catching up, converting its file or being repaired.
    case busy
    case running
    case digest([UInt8])
    /// The scrub found damage, and the file has been replaced since.
    case repaired
    /// Its file is damaged, and no replica can repair it.
    case damaged
}

extension ScrubReport: Wire {
    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .idle: writer.write(tag: 1)
        case .busy: writer.write(tag: 2)
        case .running: writer.write(tag: 3)
        case .digest(let digest):
            writer.write(tag: 4)
            writer.write(digest)
        case .repaired: writer.write(tag: 5)
        case .damaged: writer.write(tag: 6)
        }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.readTag() {
        case 1: self = .idle
        case 2: self = .busy
        case 3: self = .running
        case 4: self = .digest(try reader.readBytes(max: 32))
        case 5: self = .repaired
        case 6: self = .damaged
        case let other: throw .unknownKind(UInt64(other), of: "scrub report")
        }
    }
}
