import ChatModel
import ClientProtocol

/// Translates Slack's `mrkdwn` into our Markdown: `*bold*`, `~strike~`, `<address|text>`, `<!here>`, `&amp;`.
///
/// One pass; a mark's end is looked for once in a line, so time is linear.
struct MrkdwnText {
    private let bytes: [UInt8]
    private var place = 0
    private var written = ""
    /// Text that has no marks of its own, until a mark or the end comes.
    private var pending: [UInt8] = []
    /// Where the open emphasis of each mark ends.
    private var ends: [UInt8: Int] = [:]
    /// Up to where a mark is known to have no end.
    private var lacks: [UInt8: Int] = [:]
    private var hasFence = true
    private(set) var call: HookPost.Call?

    /// Slack cuts longer texts as well.
    private static let bytesMax = 40_000
    private static let tick = UInt8(ascii: "`")
    private static let newline = UInt8(ascii: "\n")

    static func translated(_ text: String, _ call: inout HookPost.Call?) -> String {
        var reader = MrkdwnText(text)
        let translated = reader.translate()
        // `@channel` is for more people than `@here`.
        if call != .channel { call = reader.call ?? call }
        return translated
    }

    /// Without marks: Slack's `plain_text`.
    static func plain(_ text: String) -> String {
        MarkdownWriting.plain(String(decoding: Self.normal(text), as: UTF8.self))
    }

    private init(_ text: String) { self.bytes = Self.normal(text) }

    /// Lines end with a line feed; other control characters go.
    private static func normal(_ text: String) -> [UInt8] {
        text.prefix(bytes: Self.bytesMax).utf8.filter { $0 >= 0x20 && $0 != 0x7F || $0 == Self.newline || $0 == 0x09 }
    }

    private mutating func translate() -> String {
        while self.place < self.bytes.count {
            if self.isLineStart { self.beginLine() }
            guard self.place < self.bytes.count else { break }
            self.token()
        }
        self.flush()
        return self.written
    }

    private var isLineStart: Bool { self.place == 0 || self.bytes[self.place - 1] == Self.newline }

    /// A quote is one here too, and what is a heading here is none there.
    private mutating func beginLine() {
        if self.has("&gt;") || self.has(">") {
            self.flush()
            self.written += "> "
            self.place += self.has(">") ? 1 : 4
            if self.byte(self.place) == UInt8(ascii: " ") { self.place += 1 }
        } else if self.isHeading {
            self.flush()
            self.written += "\\"
            self.append()
        }
    }

    private var isHeading: Bool {
        let count = self.bytes[self.place...].prefix(7).prefix { $0 == UInt8(ascii: "#") }.count
        return count > 0 && self.isBlank(self.place + count)
    }

    private mutating func token() {
        let byte = self.bytes[self.place]
        switch byte {
        case UInt8(ascii: "&"): self.entity()
        case Self.tick: self.code()
        case UInt8(ascii: "<"): self.angle()
        case UInt8(ascii: "*"), UInt8(ascii: "_"), UInt8(ascii: "~"): self.emphasis(byte)
        default: self.append()
        }
    }

    // MARK: Code

    private mutating func code() {
        if self.hasFence, self.has("```") {
            if let end = self.fenceEnd() { return self.block(to: end) }
            self.hasFence = false
        }
        guard let end = self.end(of: Self.tick, from: self.place + 1), end > self.place + 1 else {
            return self.append()
        }
        self.flush()
        self.written += "`\(Self.decoded(self.bytes[(self.place + 1)..<end]))`"
        self.place = end + 1
    }

    private func fenceEnd() -> Int? {
        var end = self.place + 3
        while end + 2 < self.bytes.count {
            if self.bytes[end] == Self.tick, self.bytes[end + 1] == Self.tick, self.bytes[end + 2] == Self.tick {
                return end
            }
            end += 1
        }
        return nil
    }

    /// The fences stand in lines of their own, or the first word of the code would be its language.
    private mutating func block(to end: Int) {
        self.flush()
        var code = self.bytes[(self.place + 3)..<end]
        if code.first == Self.newline { code.removeFirst() }
        if code.last == Self.newline { code.removeLast() }
        if !self.written.isEmpty, !self.written.hasSuffix("\n") { self.written += "\n" }
        self.written += "```\n\(Self.decoded(code))\n```"
        self.place = end + 3
        if self.place < self.bytes.count, self.bytes[self.place] != Self.newline { self.written += "\n" }
    }

    // MARK: Emphasis

    private mutating func emphasis(_ mark: UInt8) {
        if let end = self.ends[mark], end == self.place {
            self.ends[mark] = nil
            self.flush()
            self.written += Self.ours(mark)
            self.place += self.isDouble(mark) ? 2 : 1
            return
        }
        let length = self.isDouble(mark) ? 2 : 1
        guard self.ends[mark] == nil, !self.isWord(self.place - 1), !self.isBlank(self.place + length),
            let end = self.end(ofEmphasis: mark, from: self.place + length)
        else { return self.append(length) }
        self.flush()
        self.written += Self.ours(mark)
        self.ends[mark] = end
        self.place += length
    }

    private static func ours(_ mark: UInt8) -> String {
        mark == UInt8(ascii: "*") ? "**" : mark == UInt8(ascii: "~") ? "~~" : "_"
    }

    /// Some tools write `**bold**` and `~~strike~~` here too.
    private func isDouble(_ mark: UInt8) -> Bool {
        mark != UInt8(ascii: "_") && self.byte(self.place + 1) == mark
    }

    private mutating func end(ofEmphasis mark: UInt8, from start: Int) -> Int? {
        guard self.lacks[mark, default: 0] <= start else { return nil }
        var end = start
        while end < self.bytes.count, self.bytes[end] != Self.newline {
            if self.bytes[end] == mark, end > start, !self.isBlank(end - 1) {
                let next = mark != UInt8(ascii: "_") && self.byte(end + 1) == mark ? end + 2 : end + 1
                if !self.isWord(next) { return end }
            }
            // Marks in code and addresses are none.
            if self.bytes[end] == Self.tick || self.bytes[end] == UInt8(ascii: "<") {
                let closing = self.bytes[end] == Self.tick ? Self.tick : UInt8(ascii: ">")
                end = self.end(of: closing, from: end + 1) ?? end
            }
            end += 1
        }
        self.lacks[mark] = end
        return nil
    }

    /// The next such byte in the line.
    private mutating func end(of mark: UInt8, from start: Int) -> Int? {
        guard self.lacks[mark, default: 0] <= start else { return nil }
        var end = start
        while end < self.bytes.count, self.bytes[end] != Self.newline {
            if self.bytes[end] == mark { return end }
            end += 1
        }
        self.lacks[mark] = end
        return nil
    }

    // MARK: Angles

    private mutating func angle() {
        guard let end = self.end(of: UInt8(ascii: ">"), from: self.place + 1), end > self.place + 1 else {
            return self.append()
        }
        let inner = self.bytes[(self.place + 1)..<end]
        let parts = inner.split(separator: UInt8(ascii: "|"), maxSplits: 1)
        guard let sign = inner.first, let first = parts.first else { return self.append() }
        let label = parts.count > 1 ? Self.decoded(parts[1]) : nil
        let name = Self.decoded(first.dropFirst())
        let length = self.written.utf8.count + self.pending.count
        switch sign {
        case UInt8(ascii: "@"): self.add(label.map(Self.signed("@")) ?? "@\(name)")
        case UInt8(ascii: "#"):
            if ChannelID(name) != nil { self.addMarkup("<#\(name)>") } else { self.add("#\(label ?? name)") }
        case UInt8(ascii: "!"): self.command(name, label)
        default:
            let address = Self.decoded(first)
            guard let safe = MarkdownWriting.address(address) else {
                guard address.hasPrefix("http") || address.hasPrefix("mailto:") || label != nil else {
                    return self.append()
                }
                self.add(label ?? address)
                break
            }
            self.addMarkup(label.map { MarkdownWriting.link($0, to: address) } ?? "<\(safe)>")
        }
        self.place = end + 1
        // What leaves nothing leaves no blank either.
        if length == self.written.utf8.count + self.pending.count, self.byte(self.place) == UInt8(ascii: " ") {
            self.place += 1
        }
    }

    private mutating func command(_ name: String, _ label: String?) {
        switch name {
        case "here":
            self.call = self.call ?? .here
            self.add("@here")
        case "channel", "everyone":
            self.call = .channel
            self.add("@channel")
        default:
            // A group or a date that is known there only.
            self.add(label ?? "")
        }
    }

    private static func signed(_ sign: String) -> (String) -> String { { $0.hasPrefix(sign) ? $0 : sign + $0 } }

    private mutating func add(_ text: String) { self.pending += text.utf8 }

    private mutating func addMarkup(_ text: String) {
        self.flush()
        self.written += text
    }

    // MARK: Bytes

    private static let entities: [(name: String, byte: UInt8)] = [
        ("&amp;", UInt8(ascii: "&")), ("&lt;", UInt8(ascii: "<")), ("&gt;", UInt8(ascii: ">")),
    ]

    private mutating func entity() {
        for entity in Self.entities where self.has(entity.name) {
            self.pending.append(entity.byte)
            self.place += entity.name.utf8.count
            return
        }
        self.append()
    }

    private static func decoded(_ bytes: ArraySlice<UInt8>) -> String {
        let text = String(decoding: bytes, as: UTF8.self)
        guard bytes.contains(UInt8(ascii: "&")) else { return text }
        return text.replacing("&lt;", with: "<").replacing("&gt;", with: ">").replacing("&amp;", with: "&")
    }

    private mutating func append(_ count: Int = 1) {
        self.pending += self.bytes[self.place..<(self.place + count)]
        self.place += count
    }

    private mutating func flush() {
        guard !self.pending.isEmpty else { return }
        self.written += MarkdownWriting.plain(String(decoding: self.pending, as: UTF8.self))
        self.pending.removeAll(keepingCapacity: true)
    }

    private func byte(_ place: Int) -> UInt8 { self.bytes.indices.contains(place) ? self.bytes[place] : 0 }
    private func has(_ text: String) -> Bool { self.bytes[self.place...].starts(with: text.utf8) }
    private func isBlank(_ place: Int) -> Bool { self.byte(place) <= 0x20 }
    /// Letters and digits; of what is not ASCII all but dashes, arrows, quotation marks and emoji, by the first byte.
    private func isWord(_ place: Int) -> Bool {
        var place = place
        while self.byte(place) & 0xC0 == 0x80 { place -= 1 }
        switch self.byte(place) {
        case 0x30...0x39, 0x41...0x5A, 0x61...0x7A: return true
        case 0xC2, 0xE2, 0xF0: return false
        case let byte: return byte >= 0x80
        }
    }
}
