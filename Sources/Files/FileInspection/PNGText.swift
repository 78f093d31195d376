import ClusterModel

/// Removes the location from the text chunks of a PNG: `tEXt`, `zTXt` and `iTXt`.
///
/// They may hold XMP, a single EXIF value, or a hex dump of EXIF or XMP, as ImageMagick and GIMP write it.
struct PNGText {
    /// Bounds what all chunks of one file may unpack to.
    private var bytesLeft = 8 << 20

    /// - Parameter chunk: its type and its data.
    /// - Returns: a type and data of the same length, or nil if there is no location.
    mutating func withoutLocation(_ chunk: [UInt8]) -> [UInt8]? {
        let head = HeadBytes(chunk[...])
        guard let keywordEnd = chunk.dropFirst(4).prefix(80).firstIndex(of: 0) else { return nil }
        let keyword = chunk[4..<keywordEnd]
        var text = chunk[(keywordEnd + 1)...]
        let isPacked = head.has("zTXt") || (head.has("iTXt") && text.first == 1)
        if head.has("zTXt") { text = text.dropFirst() }
        if head.has("iTXt") {
            // Two flags, a language and the translated keyword come first.
            text = text.dropFirst(2).drop { $0 != 0 }.dropFirst().drop { $0 != 0 }.dropFirst()
        }
        let start = Array(chunk.dropLast(text.count))
        guard isPacked else { return Self.changed(Array(text), keyword).map { start + $0 } }
        guard let plain = Zlib.inflate(text, countMax: self.bytesLeft) else {
            // The attempt may have taken all that it was allowed. Metadata that cannot be checked does not stay.
            self.bytesLeft -= min(self.bytesLeft, text.count * 1032)
            return Self.isMetadata(keyword) ? Self.padding(chunk.count) : nil
        }
        self.bytesLeft -= plain.count
        guard let changed = Self.changed(plain, keyword) else { return nil }
        guard let packed = Zlib.deflate(changed, countMax: text.count) else { return Self.padding(chunk.count) }
        // Readers stop at the end of the stream.
        return start + packed + Array(repeating: 0, count: text.count - packed.count)
    }

    /// A private, ancillary chunk, which readers skip.
    private static func padding(_ count: Int) -> [UInt8] { Array("frEe".utf8) + Array(repeating: 0, count: count - 4) }

    private static func isMetadata(_ keyword: ArraySlice<UInt8>) -> Bool {
        keyword.starts(with: "Raw profile".utf8) || keyword.starts(with: "XML:".utf8)
            || LocationName.isCoordinate(keyword)
    }

    private static func changed(_ text: [UInt8], _ keyword: ArraySlice<UInt8>) -> [UInt8]? {
        if LocationName.isCoordinate(keyword) {
            return text.allSatisfy { $0 == 0x20 } ? nil : Array(repeating: 0x20, count: text.count)
        }
        return keyword.starts(with: "Raw profile".utf8) ? Self.changedDump(text) : XMPLocation.blanked(text)
    }

    /// A dump has a line with its name, a line with its length, and then lines of hex digits.
    private static func changedDump(_ text: [UInt8]) -> [UInt8]? {
        let dump = text.dropFirst().drop { $0 != 0x0A }.dropFirst().drop { $0 != 0x0A }
        var bytes: [UInt8] = []
        var high: UInt8?
        for digit in dump {
            guard let value = Hexadecimal.value(of: digit) else { continue }
            if let high { bytes.append(high << 4 | value) }
            high = high == nil ? value : nil
        }
        guard let changed = ExifBlock.withoutLocation(bytes) else { return nil }
        var result = text
        var count = 0
        for index in dump.indices where count / 2 < changed.count && Hexadecimal.value(of: text[index]) != nil {
            let byte = changed[count / 2]
            result[index] = Hexadecimal.digit(count.isMultiple(of: 2) ? byte >> 4 : byte & 15)
            count += 1
        }
        return result
    }
}
