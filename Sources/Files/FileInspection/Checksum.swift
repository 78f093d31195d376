import CPictures

enum Checksum {
    /// As PNG has it behind each chunk.
    static func crc32(_ bytes: ArraySlice<UInt8>) -> [UInt8] {
        let sum = bytes.withUnsafeBufferPointer { roost_crc32($0.baseAddress, $0.count) }
        return (0..<4).map { UInt8(truncatingIfNeeded: sum >> (24 - 8 * $0)) }
    }
}
