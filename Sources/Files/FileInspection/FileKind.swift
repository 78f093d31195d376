import ChatModel

/// What a file is, told by its first bytes. Its name only tells apart what begins alike.
package struct FileKind: Hashable, Sendable {
    package let contentType: String
    /// nil for what is no picture, and for pictures whose size does not stand in these bytes.
    package let picture: PictureSize?

    package static let unknown = "application/octet-stream"

    /// Never fails: damaged and empty files are `unknown`, or what they begin as.
    package static func of(firstBytes: [UInt8], name: String) -> FileKind {
        let head = HeadBytes(firstBytes[...])
        // Text comes before the signatures that are letters: a table may begin with "Sitewide" or "ID3".
        let type =
            Self.unmistakable(head) ?? Self.container(head) ?? Self.text(head, name) ?? Self.picture(head)
            ?? Self.sound(head)
            ?? Self.boxed(head) ?? Self.document(head, name) ?? Self.hiddenDocument(head) ?? Self.unknown
        return FileKind(contentType: type, picture: PictureSize(of: type, head))
    }

    private static func unmistakable(_ head: HeadBytes) -> String? {
        if head.big(4, at: 0) == 0x8950_4E47 { return "image/png" }
        if head.big(3, at: 0) == 0xFFD8FF { return "image/jpeg" }
        return head.has("%PDF-") ? "application/pdf" : nil
    }

    /// Archives that may hold a file uncompressed, near their start. They must not be taken for that file.
    private static func container(_ head: HeadBytes) -> String? {
        if Self.isTar(head) { return "application/x-tar" }
        if head.has("!<arch>\n") { return "application/x-archive" }
        if head.has("Rar!\u{1A}\u{7}") { return "application/vnd.rar" }
        if head.big(4, at: 0) == 0x377A_BCAF { return "application/x-7z-compressed" }
        let isCpio = head.has("070701") || head.has("070702") || head.has("070707")
        return isCpio && head[0..<1024].bytes.contains(0) ? "application/x-cpio" : nil
    }

    /// By the header's checksum, since the oldest form has no signature. The sum counts its own field as spaces.
    private static func isTar(_ head: HeadBytes) -> Bool {
        let digits = head[148..<156].bytes.filter { $0 != 0 && $0 != 0x20 }
        guard head.count >= 512, let sum = Int(String(decoding: digits, as: UTF8.self), radix: 8) else { return false }
        let others = Array(head[0..<148].bytes) + Array(head[156..<512].bytes)
        return sum == others.reduce(8 * 0x20) { $0 + Int($1) }
    }

    private static func picture(_ head: HeadBytes) -> String? {
        if head.has("II*\0") || head.has("MM\0*") { return "image/tiff" }
        if head.has("GIF87a") || head.has("GIF89a") { return "image/gif" }
        if head.has("RIFF"), head.has("WEBP", at: 8) { return "image/webp" }
        // Two letters alone begin many texts: the length of the second header says more.
        if head.has("BM"), let length = head.little(4, at: 14), [12, 40, 52, 56, 64, 108, 124].contains(length) {
            return "image/bmp"
        }
        return nil
    }

    private static func sound(_ head: HeadBytes) -> String? {
        if head.has("RIFF"), head.has("WAVE", at: 8) { return "audio/wav" }
        if head.has("OggS") { return head[0..<256].contains("theora") ? "video/ogg" : "audio/ogg" }
        if head.has("RIFF"), head.has("AVI ", at: 8) { return "video/x-msvideo" }
        if head.has("FORM"), head.has("AIF", at: 8) { return "audio/aiff" }
        if head.has("fLaC") { return "audio/flac" }
        if head.has("#!AMR") { return "audio/amr" }
        if head.has("caff") { return "audio/x-caf" }
        if head.has("ID3") {
            // The tag's length has seven bits in each byte. Not only MP3 follows it.
            let length = head[6..<10].bytes.reduce(0) { $0 << 7 | Int($1 & 0x7F) }
            if head.has("fLaC", at: 10 + length) { return "audio/flac" }
            return Self.isAAC(head, at: 10 + length) ? "audio/aac" : "audio/mpeg"
        }
        if Self.isAAC(head, at: 0) { return "audio/aac" }
        // A frame of layer III, whose rates are not the forbidden ones.
        if let frame = head.big(3, at: 0), frame & 0xFFE600 == 0xFFE200, frame & 0x001800 != 0x000800,
            frame & 0xF0 != 0xF0, frame & 0x0C != 0x0C
        {
            return "audio/mpeg"
        }
        return nil
    }

    private static func isAAC(_ head: HeadBytes, at place: Int) -> Bool {
        head.big(2, at: place).map { $0 & 0xFFF6 == 0xFFF0 } ?? false
    }

    /// ISO media files and Matroska.
    private static func boxed(_ head: HeadBytes) -> String? {
        if head.big(4, at: 0) == 0x1A45_DFA3 {
            let kind = Self.hasTrack("A_", head) && !Self.hasTrack("V_", head) ? "audio" : "video"
            return head[0..<64].contains("webm") ? "\(kind)/webm" : "\(kind)/x-matroska"
        }
        if head.has("moov", at: 4) || head.has("mdat", at: 4) || head.has("wide", at: 4) { return "video/quicktime" }
        guard head.has("ftyp", at: 4) else { return nil }
        // The main brand, a version, and the brands that it is compatible with.
        let brands = head[8..<min(max(head.big(4, at: 0) ?? 0, 8), 256)]
        if brands.has("avif") || brands.has("avis") { return "image/avif" }
        if brands.has("mif1") || brands.has("msf1") { return brands.contains("avif") ? "image/avif" : "image/heic" }
        if brands.has("hei") || brands.has("hev") { return "image/heic" }
        if brands.has("qt  ") { return "video/quicktime" }
        return brands.has("M4A") || brands.has("M4B") || Self.hasOnlySound(head) ? "audio/mp4" : "video/mp4"
    }

    /// By Matroska's element CodecID: its number, a short length, and a name that begins with the track's kind.
    private static func hasTrack(_ kind: StaticString, _ head: HeadBytes) -> Bool {
        (0..<min(head.count, 16 << 10)).contains { place in
            head[place] == 0x86 && (0x85...0xA0).contains(head[place + 1] ?? 0) && head.has(kind, at: place + 2)
        }
    }

    /// Safari records voice notes with the brands of a film. False if the list of tracks is not in these bytes.
    private static func hasOnlySound(_ head: HeadBytes) -> Bool {
        var place = 0
        while let length = head.big(4, at: place), length >= 8, length <= head.count - place {
            if head.has("moov", at: place + 4) {
                let movie = head[place..<place + length]
                return movie.contains("soun") && !movie.contains("vide")
            }
            place += length
        }
        return false
    }

    private static func document(_ head: HeadBytes, _ name: String) -> String? {
        if head.big(3, at: 0) == 0x1F8B08 { return "application/gzip" }
        if head.big(4, at: 0) == 0xD0CF_11E0 { return Self.olderOffice[Self.suffix(of: name)] ?? Self.unknown }
        if head.big(4, at: 0) == 0x504B_0304 { return Self.archive(head) }
        return head.big(4, at: 0) == 0x504B_0506 ? "application/zip" : nil
    }

    /// Readers of PDF allow for something before it.
    private static func hiddenDocument(_ head: HeadBytes) -> String? {
        head[0..<1024].contains("%PDF-") ? "application/pdf" : nil
    }

    private static let olderOffice = [
        "doc": "application/msword", "xls": "application/vnd.ms-excel", "ppt": "application/vnd.ms-powerpoint",
    ]

    /// The office formats are archives, and tell by the names in them what they are.
    private static func archive(_ head: HeadBytes) -> String {
        // OpenDocument and EPUB begin with a file that holds the type, uncompressed.
        if head.has("mimetype", at: 30), let length = head.little(4, at: 22), (1...127).contains(length) {
            let type = String(decoding: head[38..<38 + length].bytes, as: UTF8.self)
            if type.hasPrefix("application/vnd.oasis.opendocument.") || type == "application/epub+zip",
                type.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
            {
                return type
            }
        }
        let office = "application/vnd.openxmlformats-officedocument."
        guard head.contains("[Content_Types].xml") || head.contains("_rels/") else { return "application/zip" }
        if head.contains("word/") { return office + "wordprocessingml.document" }
        if head.contains("xl/") { return office + "spreadsheetml.sheet" }
        if head.contains("ppt/") { return office + "presentationml.presentation" }
        return "application/zip"
    }

    private static func text(_ head: HeadBytes, _ name: String) -> String? {
        guard let text = TextHead(head) else { return nil }
        if !text.isUnicode, let document = Self.hiddenDocument(head) { return document }
        if text.isSVG { return "image/svg+xml" }
        if text.isPage { return "text/html" }
        return ["csv": "text/csv", "md": "text/markdown"][Self.suffix(of: name)] ?? "text/plain"
    }

    private static func suffix(of name: String) -> String {
        name.split(separator: ".").last.map { $0.lowercased() } ?? ""
    }
}
