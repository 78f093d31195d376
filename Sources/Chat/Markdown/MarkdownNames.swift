// Names of people and of emoji in a text.

extension MarkdownScanner {
    private static let emojiBytesMax = 64

    /// `@` and a name, unless it belongs to an address of mail. Whether anybody has the name is not asked here. A quote
    /// calls nobody: its author did.
    mutating func name() {
        guard MarkdownText.isLetterOrDigit(self.byte(after: 1)), self.mayNameBegin() else {
            return self.advance(ascii: 1)
        }
        var length = self.nameLength()
        // `_hello @ada_` ends with the mark of its beginning.
        if self.openUnderscores > 0 {
            while self.byte(after: length - 1) == UInt8(ascii: "_") { length -= 1 }
        }
        if !self.isInQuote, self.words.count < MentionText.wordsMax {
            let name = self.bytes[(self.place + 1)..<(self.place + length)]
            let goesOn = MarkdownText.continuesLatin(self.bytes, at: self.place + length)
            if let word = MentionWord(name, goesOn: goesOn, offset: self.unit) { self.words.append(word) }
        }
        self.advance(ascii: length)
        self.nameEnd = self.place
    }

    /// With the sign.
    private mutating func nameLength() -> Int {
        var length = 1
        while MentionText.isNameByte(self.byte(after: length)) { length += 1 }
        self.steps += length
        return length
    }

    /// `ada@example.org` names nobody; `@ada@ben`, `done...@ben` and `thanks -@ben` do.
    private mutating func mayNameBegin() -> Bool {
        guard self.place > 0, self.place != self.nameEnd, self.place != self.underscoresEnd else { return true }
        let before = self.bytes[self.place - 1]
        if MarkdownText.isLetterOrDigit(before) { return false }
        if before == UInt8(ascii: "/") { return !self.isInPath() }
        // What stands before the sign of an address may end with these, or be of any script; what follows has a full stop.
        guard self.isBehindWord() else { return true }
        return !self.isHost()
    }

    /// Whether the `/` before the sign follows a host, as in `video.example/@ada`. Looks back to the last sign at most.
    private mutating func isInPath() -> Bool {
        defer { self.signPlace = self.place }
        var start = self.place
        var hasHost = false
        while start > self.signPlace + 1,
            MentionText.isNameByte(self.bytes[start - 1]) || self.bytes[start - 1] == UInt8(ascii: "/")
        {
            start -= 1
            hasHost =
                hasHost || self.bytes[start] == UInt8(ascii: ".") && MarkdownText.isLetter(self.bytes[start + 1])
        }
        self.steps += self.place - start
        return hasHost && MarkdownText.isLetterOrDigit(self.bytes[start])
    }

    private mutating func isBehindWord() -> Bool {
        var start = self.place
        while start > 0, MentionText.isJoint(self.bytes[start - 1]) { start -= 1 }
        self.steps += self.place - start
        guard start > 0 else { return false }
        if start < self.place { return MarkdownText.isLetterOrDigit(self.bytes[start - 1]) }
        let scalar = MarkdownText.scalar(self.bytes, before: start)
        return !scalar.isASCII && MarkdownText.isWord(scalar) && !MarkdownText.isUnspaced(scalar)
    }

    private mutating func isHost() -> Bool {
        let length = self.nameLength()
        return (1..<length).contains {
            self.byte(after: $0) == UInt8(ascii: ".") && MarkdownText.isLetterOrDigit(self.byte(after: $0 + 1))
        }
    }

    // MARK: Emoji

    /// `:name:`, or several in a row, where the colons stand free: 10:30:00, `std::sync::Arc` and `fe80::1:cafe:2` have
    /// none.
    mutating func emoji() {
        let before = self.place > 0 ? self.bytes[self.place - 1] : 0
        guard before != UInt8(ascii: ":"), !MarkdownText.isLetterOrDigit(before) else { return self.advance(ascii: 1) }
        var end = 0
        while let length = self.emojiLength(at: end) { end += length }
        guard end > 0, self.isFree(at: end) else { return self.advance(ascii: 1) }
        while end > 0, let length = self.emojiLength(at: 0) {
            let name = self.bytes[(self.place + 1)..<(self.place + length - 1)]
            let start = self.unit
            self.advance(ascii: length)
            self.add(.emoji(name: String(decoding: name, as: UTF8.self)), from: start)
            end -= length
        }
    }

    /// With its colons; nil where there is none.
    private mutating func emojiLength(at start: Int) -> Int? {
        guard self.byte(after: start) == UInt8(ascii: ":") else { return nil }
        var length = 1
        var isNumber = true
        while length <= Self.emojiBytesMax, MarkdownText.isEmojiByte(self.byte(after: start + length)) {
            isNumber = isNumber && MarkdownText.isDigit(self.byte(after: start + length))
            length += 1
        }
        self.steps += length
        guard length > 1, self.byte(after: start + length) == UInt8(ascii: ":") else { return nil }
        // A number alone is one more often than it is an emoji, but for this one.
        let first = self.place + start + 1
        guard !isNumber || self.bytes[first..<(first + length - 1)].elementsEqual("100".utf8) else { return nil }
        return length + 1
    }

    /// Whether no word, path or address goes on behind the last colon.
    private func isFree(at end: Int) -> Bool {
        let (next, second) = (self.byte(after: end), self.byte(after: end + 1))
        if next == UInt8(ascii: ":") { return second != next && !MarkdownText.isLetterOrDigit(second) }
        return !MarkdownText.isLetterOrDigit(next) && !(next == UInt8(ascii: "/") && second == next)
    }
}
