import ChatModel

/// A `[` that may open a link's text.
struct MarkdownBracket: Sendable {
    let place: Int
    let offset: Int
    /// Its place among the line's runs.
    let run: Int
    /// How many entities and links there were before it.
    let entities: Int
    let links: Int
}

/// Where a link leads. Only addresses of three schemes are any: no others ever become links, however they are written.
enum MarkdownAddress {
    static let bytesMax = 2_048
    private static let schemes: [StaticString] = ["http://", "https://", "mailto:"]
    /// What begins an address without a scheme, and the scheme that it gets (GitHub Flavored Markdown, 6.9).
    private static let web: StaticString = "www."
    private static let webScheme = "http://"

    /// What an address stands in, which says where it ends.
    enum Surroundings {
        /// A sentence: brackets that nothing in the address opens are its, and words of scripts without blanks.
        case text
        /// `[text](address)`.
        case parentheses
        /// `<address>`.
        case angles
    }

    /// The length of the scheme that begins at a place, in either case.
    static func scheme(_ bytes: [UInt8], at place: Int) -> Int? {
        Self.schemes.first { Self.has($0, bytes, at: place) }?.utf8CodeUnitCount
    }

    /// Whether `www.` and the rest of a host begin at a place, and nothing before it belongs to the same host or path.
    static func isWeb(_ bytes: [UInt8], at place: Int) -> Bool {
        guard Self.has(Self.web, bytes, at: place) else { return false }
        let next = bytes[place + Self.web.utf8CodeUnitCount]
        guard next >= 0x80 || MarkdownText.isLetterOrDigit(next) else { return false }
        guard place > 0 else { return true }
        switch bytes[place - 1] {
        case UInt8(ascii: "/"), UInt8(ascii: "@"), UInt8(ascii: "\\"): return false
        case UInt8(ascii: "."), UInt8(ascii: "-"):
            return place == 1 || !MarkdownText.isLetterOrDigit(bytes[place - 2])
        default: return true
        }
    }

    private static func has(_ scheme: StaticString, _ bytes: [UInt8], at place: Int) -> Bool {
        guard bytes.count - place > scheme.utf8CodeUnitCount else { return false }
        for index in 0..<scheme.utf8CodeUnitCount {
            let byte = bytes[place + index]
            let folded = (0x41...0x5A).contains(byte) ? byte | 0x20 : byte
            guard folded == scheme.utf8Start[index] else { return false }
        }
        return true
    }

    /// Where the address ends whose host, or whose name for mail, begins at a place.
    static func end(_ bytes: [UInt8], from host: Int, in surroundings: Surroundings) -> Int {
        var brackets = OpenBrackets()
        var isHost = true
        var place = host
        while place < bytes.count {
            let byte = bytes[place]
            if byte >= 0x80 {
                let next = MarkdownText.scalar(bytes, at: place)
                guard MarkdownText.isWord(next.scalar) else { break }
                if surroundings == .text, place > host, MarkdownText.isUnspaced(next.scalar),
                    !Self.joinsScripts(bytes[place - 1])
                {
                    break
                }
                place += next.length
                continue
            }
            guard MarkdownText.isAddressByte(byte), !isHost || !MarkdownText.endsHost(byte) else { break }
            if byte == UInt8(ascii: "/") || byte == UInt8(ascii: "?") || byte == UInt8(ascii: "#") { isHost = false }
            if surroundings != .angles, !brackets.take(byte) { break }
            // The next link's: so no two are searched for in the same bytes.
            if surroundings == .parentheses, byte == UInt8(ascii: "]"), place + 1 < bytes.count,
                bytes[place + 1] == UInt8(ascii: "(")
            {
                break
            }
            place += 1
        }
        return place
    }

    /// Whether letters of scripts without blanks may follow such a byte within an address: `/wiki/` and `?q=` begin words.
    private static func joinsScripts(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "/"), UInt8(ascii: "="), UInt8(ascii: "-"), UInt8(ascii: "_"), UInt8(ascii: "."),
            UInt8(ascii: "#"), UInt8(ascii: "?"), UInt8(ascii: "&"), UInt8(ascii: "+"), UInt8(ascii: "("):
            true
        default: byte >= 0x80
        }
    }

    /// How many brackets of each kind an address has open.
    private struct OpenBrackets {
        private var round = 0
        private var square = 0
        private var curly = 0

        /// - Returns: false for one that closes what is not open.
        mutating func take(_ byte: UInt8) -> Bool {
            switch byte {
            case UInt8(ascii: "("): self.round += 1
            case UInt8(ascii: "["): self.square += 1
            case UInt8(ascii: "{"): self.curly += 1
            case UInt8(ascii: ")"): self.round -= 1
            case UInt8(ascii: "]"): self.square -= 1
            case UInt8(ascii: "}"): self.curly -= 1
            default: return true
            }
            return self.round >= 0 && self.square >= 0 && self.curly >= 0
        }
    }

    /// The end of an address that stands in a text by itself: marks at its end are the sentence's.
    static func trimmed(_ bytes: [UInt8], _ range: Range<Int>) -> Range<Int> {
        var end = range.upperBound
        while end > range.lowerBound, Self.isSentenceMark(bytes[end - 1]) { end -= 1 }
        return range.lowerBound..<end
    }

    private static func isSentenceMark(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "."), UInt8(ascii: ","), UInt8(ascii: ":"), UInt8(ascii: ";"), UInt8(ascii: "!"),
            UInt8(ascii: "?"), UInt8(ascii: "'"), UInt8(ascii: "*"), UInt8(ascii: "_"), UInt8(ascii: "~"),
            UInt8(ascii: "|"), UInt8(ascii: "("), UInt8(ascii: "["), UInt8(ascii: "{"):
            true
        default: false
        }
    }

    /// The address with its scheme in small letters; nil for one that leads nowhere, or shows another host than the
    /// one that it leads to (`https://known.example@other.example`).
    static func url(_ bytes: [UInt8], _ range: Range<Int>) -> String? {
        guard range.count <= Self.bytesMax, let scheme = Self.scheme(bytes, at: range.lowerBound),
            range.count > scheme
        else { return nil }
        let rest = bytes[(range.lowerBound + scheme)..<range.upperBound]
        if bytes[range.lowerBound + scheme - 1] == UInt8(ascii: ":") {
            guard rest.contains(UInt8(ascii: "@")) else { return nil }
        } else {
            guard Self.hasHost(rest) else { return nil }
        }
        var folded = Array(bytes[range])
        for index in 0..<scheme where (0x41...0x5A).contains(folded[index]) { folded[index] |= 0x20 }
        return String(decoding: folded, as: UTF8.self)
    }

    /// Of an address that begins with `www.`.
    static func webURL(_ bytes: [UInt8], _ range: Range<Int>) -> String? {
        guard range.count + Self.webScheme.utf8.count <= Self.bytesMax, Self.hasHost(bytes[range]) else { return nil }
        return Self.webScheme + String(decoding: bytes[range], as: UTF8.self)
    }

    private static func hasHost(_ bytes: ArraySlice<UInt8>) -> Bool {
        let authority = bytes.prefix {
            $0 != UInt8(ascii: "/") && $0 != UInt8(ascii: "?") && $0 != UInt8(ascii: "#")
        }
        guard let first = authority.first else { return false }
        return (first >= 0x80 || MarkdownText.isLetterOrDigit(first)) && !authority.contains(UInt8(ascii: "@"))
    }
}

extension MarkdownScanner {
    /// An address that stands by itself. What looks like one is never anything else, link or not: no name in it is
    /// anybody's.
    mutating func bareLink() {
        guard self.place == 0 || !MarkdownText.isLetterOrDigit(self.bytes[self.place - 1]) else {
            return self.advance(ascii: 1)
        }
        let scheme = MarkdownAddress.scheme(self.bytes, at: self.place)
        guard scheme != nil || MarkdownAddress.isWeb(self.bytes, at: self.place) else { return self.advance(ascii: 1) }
        let end = MarkdownAddress.end(self.bytes, from: self.place + (scheme ?? 0), in: .text)
        let range = MarkdownAddress.trimmed(self.bytes, self.place..<end)
        self.steps += 2 * (end - self.place)
        let start = self.unit
        let url =
            scheme == nil ? MarkdownAddress.webURL(self.bytes, range) : MarkdownAddress.url(self.bytes, range)
        // `http://` alone is all marks to its end.
        self.advance(to: Swift.max(range.upperBound, self.place + 1))
        if let url { self.add(.link(url: url), from: start) }
    }

    /// `<https://…>`, and references: `<#chn_…>` to a channel, `<#chn_….7>` to a message.
    mutating func angle() {
        if self.byte(after: 1) == UInt8(ascii: "#") { return self.reference() }
        let first = self.place + 1
        guard let scheme = MarkdownAddress.scheme(self.bytes, at: first) else { return self.advance(ascii: 1) }
        let end = MarkdownAddress.end(self.bytes, from: first + scheme, in: .angles)
        self.steps += end - first
        guard end < self.bytes.count, self.bytes[end] == UInt8(ascii: ">"),
            let url = MarkdownAddress.url(self.bytes, first..<end)
        else { return self.advance(ascii: 1) }
        let start = self.unit
        self.advance(to: end + 1)
        self.add(.link(url: url), from: start, opening: 1, closing: 1)
    }

    /// `<#`, the longest id of a message, `>`.
    private static let referenceBytesMax = 2 + 30 + 1 + 20 + 1

    private mutating func reference() {
        var length = 2
        while length < Self.referenceBytesMax, Self.isReferenceByte(self.byte(after: length)) { length += 1 }
        self.steps += length
        guard self.byte(after: length) == UInt8(ascii: ">") else { return self.advance(ascii: 1) }
        let id = String(decoding: self.bytes[(self.place + 2)..<(self.place + length)], as: UTF8.self)
        let start = self.unit
        if let channel = ChannelID(id) {
            self.advance(ascii: length + 1)
            self.add(.channel(channel), from: start)
        } else if let message = MessageID(id) {
            self.advance(ascii: length + 1)
            self.add(.messageLink(message), from: start)
        } else {
            self.advance(ascii: 1)
        }
    }

    private static func isReferenceByte(_ byte: UInt8) -> Bool {
        MarkdownText.isLetterOrDigit(byte) || byte == UInt8(ascii: "_") || byte == UInt8(ascii: ".")
    }

    // MARK: Text with an address

    mutating func openBracket() {
        self.brackets.append(
            MarkdownBracket(
                place: self.place, offset: self.unit, run: self.runs.count, entities: self.entities.count,
                links: self.count(.links)))
        self.runs.append(.boundary(.bracket, at: self.unit))
        self.advance(ascii: 1)
    }

    /// `](address)` after a text that is not empty.
    mutating func closeBracket() {
        guard let open = self.brackets.popLast(), self.place > open.place + 1,
            self.byte(after: 1) == UInt8(ascii: "("),
            let scheme = MarkdownAddress.scheme(self.bytes, at: self.place + 2)
        else { return self.advance(ascii: 1) }
        let first = self.place + 2
        let end = MarkdownAddress.end(self.bytes, from: first + scheme, in: .parentheses)
        self.steps += end - first
        guard end < self.bytes.count, self.bytes[end] == UInt8(ascii: ")"),
            let url = MarkdownAddress.url(self.bytes, first..<end),
            open.links < MessageParser.eachMax
        else { return self.advance(ascii: 1) }
        self.removeLinks(since: open.entities)
        let middle = self.unit
        self.runs[open.run].role = .linkStart
        self.runs.append(.boundary(.linkEnd, at: middle))
        self.advance(to: end + 1)
        self.add(.link(url: url), from: open.offset, opening: 1, closing: self.unit - middle)
        // No link stands in another one's text.
        self.brackets.removeAll(keepingCapacity: true)
    }
}
