/// Pictures that tests make by hand: headers are enough where nothing is decoded.
enum Pictures {
    static func big(_ number: Int, _ length: Int) -> [UInt8] {
        (0..<length).reversed().map { UInt8(truncatingIfNeeded: number >> ($0 * 8)) }
    }

    static func little(_ number: Int, _ length: Int) -> [UInt8] { Self.big(number, length).reversed() }

    /// A TIFF directory with an orientation and a place on the earth, and text behind it.
    static func exif(orientation: Int, isLittle: Bool, hasLocation: Bool = true) -> [UInt8] {
        func number(_ value: Int, _ length: Int) -> [UInt8] {
            isLittle ? Self.little(value, length) : Self.big(value, length)
        }
        func entry(_ tag: Int, _ type: Int, _ count: Int, _ value: [UInt8]) -> [UInt8] {
            number(tag, 2) + number(type, 2) + number(count, 4) + value
        }
        let count = hasLocation ? 3 : 2
        // The header, the directory, and then the location's.
        let location = 8 + 2 + count * 12 + 4
        var bytes = Array((isLittle ? "II*\0" : "MM\0*").utf8) + number(8, 4) + number(count, 2)
        bytes += entry(0x0112, 3, 1, number(orientation, 2) + [0, 0])
        if hasLocation { bytes += entry(0x8825, 4, 1, number(location, 4)) }
        bytes += entry(0x8830, 3, 1, number(7, 2) + [0, 0])
        bytes += number(0, 4)
        if hasLocation {
            bytes += number(2, 2) + entry(1, 2, 2, Array("N\0\0\0".utf8))
            bytes += entry(2, 5, 3, number(location + 2 + 24 + 4, 4)) + number(0, 4)
            bytes += Array("degrees, minutes, secs !".utf8)
        }
        return bytes + Array("a camera".utf8)
    }

    static func segment(_ marker: UInt8, _ body: [UInt8]) -> [UInt8] {
        [0xFF, marker] + Self.big(body.count + 2, 2) + body
    }

    /// No picture can be decoded from it.
    static func jpegHeader(width: Int, height: Int, exif: [UInt8]?) -> [UInt8] {
        var bytes: [UInt8] = [0xFF, 0xD8] + Self.segment(0xE0, Array("JFIF\0".utf8))
        if let exif { bytes += Self.segment(0xE1, Array("Exif\0\0".utf8) + exif) }
        bytes += [0xFF, 0xFF] + Self.segment(0xC2, [8] + Self.big(height, 2) + Self.big(width, 2) + [0])
        return bytes + Self.segment(0xDA, [0]) + Array("the scan".utf8) + [0xFF, 0xD9]
    }

    static func pngHeader(width: Int, height: Int) -> [UInt8] {
        [0x89] + Array("PNG\r\n\u{1A}\n".utf8) + Self.big(13, 4) + Array("IHDR".utf8) + Self.big(width, 4)
            + Self.big(height, 4) + [8, 2, 0, 0, 0]
    }

    static func webpHeader(_ chunk: String, _ body: [UInt8]) -> [UInt8] {
        Array("RIFF\0\0\0\0WEBP\(chunk)".utf8) + Self.little(body.count, 4) + body
    }

    static func bmpHeader(width: Int, height: Int) -> [UInt8] {
        Array("BM".utf8) + [UInt8](repeating: 0, count: 12) + Self.little(40, 4) + Self.little(width, 4)
            + Self.little(height, 4)
    }
}

extension Pictures {
    /// A whole picture of one colour. With `alpha` each pixel has four bytes.
    static func bmp(width: Int, height: Int, alpha: UInt8? = nil) -> [UInt8] {
        let pixel = [30, 90, 200] + (alpha.map { [$0] } ?? [])
        let row = (0..<width).flatMap { _ in pixel }
        let padding = [UInt8](repeating: 0, count: (4 - row.count % 4) % 4)
        // The fourth version of the header says which bits are which.
        let length = alpha == nil ? 40 : 108
        var header = Self.little(length, 4) + Self.little(width, 4) + Self.little(height, 4) + Self.little(1, 2)
        header += Self.little(alpha == nil ? 24 : 32, 2) + Self.little(alpha == nil ? 0 : 3, 4)
        header += [UInt8](repeating: 0, count: 20)
        if alpha != nil {
            for mask in [0xFF0000, 0xFF00, 0xFF, 0xFF00_0000] { header += Self.little(mask, 4) }
            header += [UInt8](repeating: 0, count: length - header.count)
        }
        let pixels = (0..<height).flatMap { _ in row + padding }
        let start = 14 + length
        return Array("BM".utf8) + Self.little(start + pixels.count, 4) + [0, 0, 0, 0] + Self.little(start, 4) + header
            + pixels
    }
}
