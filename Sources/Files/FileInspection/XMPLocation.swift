/// The place in XMP, which is XML: attributes and elements such as `exif:GPSLatitude`.
enum XMPLocation {
    private static let name = Array("exif:GPS".utf8)

    /// The text with spaces for the values; nil where there are none.
    static func blanked(_ text: [UInt8]) -> [UInt8]? {
        var result = text
        var isChanged = false
        var place = 0
        while let found = text[place...].firstIndex(of: self.name[0]) {
            place = found + 1
            // `exif:GPSLatitude="…"` or `<exif:GPSLatitude>…<`, and no closing tag.
            guard text[found...].starts(with: self.name), found == 0 || text[found - 1] != 0x2F else { continue }
            guard let opening = text[found...].firstIndex(where: { [0x22, 0x27, 0x3E].contains($0) }) else { break }
            let closing: UInt8 = text[opening] == 0x3E ? 0x3C : text[opening]
            let end = text[(opening + 1)...].firstIndex(of: closing) ?? text.endIndex
            for index in opening + 1..<end where text[index] > 0x20 {
                result[index] = 0x20
                isChanged = true
            }
            place = end
        }
        return isChanged ? result : nil
    }
}
