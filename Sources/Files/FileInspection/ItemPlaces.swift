/// Where the items of a HEIC or AVIF picture stand: the box `iloc` (ISO/IEC 14496-12, 8.11.3).
struct ItemPlaces {
    /// By the items' numbers.
    private(set) var places: [Int: [Range<UInt64>]] = [:]

    private static let partsMax = 64

    /// - Parameters:
    ///   - body: of the box.
    ///   - wanted: the numbers of items that are asked for.
    ///   - data: where the bytes of the box `idat` begin, which some places count from.
    init(_ body: [UInt8], of wanted: Set<Int>, data: UInt64?) {
        var reader = Reader(head: HeadBytes(body[...]))
        guard let version = reader.number(1), version <= 2, reader.number(3) != nil, let sizes = reader.number(2) else {
            return
        }
        let (offsetSize, lengthSize, baseSize) = (sizes >> 12, sizes >> 8 & 15, sizes >> 4 & 15)
        let indexSize = version == 0 ? 0 : sizes & 15
        // Parts without a length would cost nothing, however many there are.
        guard lengthSize > 0, let count = reader.number(version < 2 ? 2 : 4) else { return }
        for _ in 0..<count {
            guard let item = reader.number(version < 2 ? 2 : 4), let method = version == 0 ? 0 : reader.number(2),
                reader.number(2) != nil, let base = reader.number(baseSize), let parts = reader.number(2)
            else { return }
            let start: UInt64? =
                switch method & 15 {
                case 0: 0
                case 1: data
                default: nil
                }
            var found: [Range<UInt64>] = []
            for _ in 0..<parts {
                guard reader.number(indexSize) != nil, let offset = reader.number(offsetSize),
                    let length = reader.number(lengthSize)
                else { return }
                let (place, isTooFar) = UInt64(base).addingReportingOverflow(UInt64(offset))
                guard let start, wanted.contains(item), found.count < Self.partsMax, !isTooFar, place < 1 << 62 else {
                    continue
                }
                found.append(start + place..<start + place + UInt64(length))
            }
            if !found.isEmpty { self.places[item] = found }
        }
    }

    private struct Reader {
        let head: HeadBytes
        var place = 0

        /// A number of up to eight bytes, of which none are 0; nil behind the end, and for what is no place in a file.
        mutating func number(_ size: Int) -> Int? {
            guard size > 0 else { return 0 }
            guard let value = self.head.big(size, at: self.place), value >= 0, value < 1 << 61 else { return nil }
            self.place += size
            return value
        }
    }
}
