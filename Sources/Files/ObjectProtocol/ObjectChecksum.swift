import ClusterModel
import Crypto

/// The checksums that S3's clients send with a body, in a header or behind the bytes.
package enum ChecksumKind: String, Sendable, CaseIterable {
    case crc32 = "x-amz-checksum-crc32"
    case crc32c = "x-amz-checksum-crc32c"
    case crc64nvme = "x-amz-checksum-crc64nvme"
    case sha1 = "x-amz-checksum-sha1"
    case sha256 = "x-amz-checksum-sha256"
    /// Older than the others, and a header only.
    case md5 = "content-md5"

    package var field: String { self.rawValue }
}

/// One checksum while the bytes come.
package enum ObjectChecksum: Sendable {
    case crc32(ReflectedCRC<UInt32>)
    case crc64(ReflectedCRC<UInt64>)
    case sha1(Insecure.SHA1)
    case sha256(SHA256)
    case md5(Insecure.MD5)

    package init(_ kind: ChecksumKind) {
        self =
            switch kind {
            case .crc32: .crc32(ReflectedCRC(.ieee))
            case .crc32c: .crc32(ReflectedCRC(.castagnoli))
            case .crc64nvme: .crc64(ReflectedCRC(.nvme))
            case .sha1: .sha1(Insecure.SHA1())
            case .sha256: .sha256(SHA256())
            case .md5: .md5(Insecure.MD5())
            }
    }

    package mutating func update(_ bytes: [UInt8]) {
        switch self {
        case .crc32(var crc):
            crc.update(bytes)
            self = .crc32(crc)
        case .crc64(var crc):
            crc.update(bytes)
            self = .crc64(crc)
        case .sha1(var hash):
            hash.update(data: bytes)
            self = .sha1(hash)
        case .sha256(var hash):
            hash.update(data: bytes)
            self = .sha256(hash)
        case .md5(var hash):
            hash.update(data: bytes)
            self = .md5(hash)
        }
    }

    /// As it stands in a header.
    package var text: String {
        switch self {
        case .crc32(let crc): Base64.encode(crc.bytes, .standard, padded: true)
        case .crc64(let crc): Base64.encode(crc.bytes, .standard, padded: true)
        case .sha1(let hash): Base64.encode(Array(hash.finalize()), .standard, padded: true)
        case .sha256(let hash): Base64.encode(Array(hash.finalize()), .standard, padded: true)
        case .md5(let hash): Base64.encode(Array(hash.finalize()), .standard, padded: true)
        }
    }
}

/// A cyclic redundancy check whose bits are taken lowest first, eight bytes at a time ("slicing by 8").
package struct ReflectedCRC<Word: FixedWidthInteger & UnsignedInteger & Sendable>: Sendable {
    /// Remainders of each byte, followed by 0 to 7 zero bytes: 8 × 256.
    package struct Table: Sendable {
        fileprivate let words: [Word]

        /// - Parameter polynomial: with its bits reversed.
        fileprivate init(polynomial: Word) {
            var words = (0..<256).map { byte in
                (0..<8).reduce(Word(byte)) { word, _ in word & 1 == 1 ? word >> 1 ^ polynomial : word >> 1 }
            }
            for place in 256..<2_048 { words.append(words[place - 256] >> 8 ^ words[Int(words[place - 256] & 255)]) }
            self.words = words
        }
    }

    private let table: Table
    private var remainder = ~Word(0)

    package init(_ table: Table) { self.table = table }

    package mutating func update(_ bytes: [UInt8]) {
        var remainder = self.remainder
        self.table.words.withUnsafeBufferPointer { table in
            bytes.withUnsafeBytes { bytes in
                var place = 0
                while place + 8 <= bytes.count {
                    let eight = UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: place, as: UInt64.self))
                    let mixed = eight ^ UInt64(remainder)
                    var next = Word(0)
                    var byte = 0
                    while byte < 8 {
                        next ^= table[(7 - byte) * 256 + Int(mixed >> UInt64(byte * 8) & 255)]
                        byte += 1
                    }
                    remainder = next
                    place += 8
                }
                while place < bytes.count {
                    remainder = remainder >> 8 ^ table[Int((UInt8(truncatingIfNeeded: remainder) ^ bytes[place]))]
                    place += 1
                }
            }
        }
        self.remainder = remainder
    }

    /// The most significant first.
    package var bytes: [UInt8] { withUnsafeBytes(of: (~self.remainder).bigEndian) { Array($0) } }
}

extension ReflectedCRC.Table where Word == UInt32 {
    package static let ieee = Self(polynomial: 0xEDB8_8320)
    package static let castagnoli = Self(polynomial: 0x82F6_3B78)
}

extension ReflectedCRC.Table where Word == UInt64 {
    package static let nvme = Self(polynomial: 0x9A6C_9329_AC4B_C9B5)
}
