import ChatModel

/// A word of a message that may name a channel: `#` and a name without blanks, outside of code and addresses.
package struct ChannelWord: Hashable, Sendable {
    /// As it is written, without the `#`.
    package let name: String

    /// Words after it are plain text.
    static let wordsMax = 200
    /// Of a name.
    static let nameBytesMax = 128

    /// The names that it may mean, the likeliest first: marks at its end are the sentence's.
    package var candidates: [String] {
        let rest = String(MentionText.withoutMarksAtEnd(self.name[...]))
        return rest.utf8.count < self.name.utf8.count ? [rest, self.name] : [rest]
    }

    /// In their order. Linear in the length of the text.
    package static func words(in text: String) -> [ChannelWord] {
        guard text.utf8.contains(UInt8(ascii: "#")) else { return [] }
        var scanner = MarkdownScanner(text)
        scanner.scan()
        return scanner.channelWords
    }
}

extension MarkdownScanner {
    /// `#` and a name. What is none of `channels` stays what it is.
    mutating func channelName() {
        guard let word = self.channelWord() else { return self.advance(ascii: 1) }
        if self.channelWords.count < ChannelWord.wordsMax { self.channelWords.append(word) }
        for name in word.candidates {
            guard let channel = self.channels[name] else { continue }
            let start = self.unit
            self.advance(to: self.place + 1 + name.utf8.count)
            self.add(.channel(channel), from: start)
            return
        }
        self.advance(ascii: 1)
    }

    /// nil where no name begins: `C#lang`, `&#39;` and `#123` name no channel.
    private mutating func channelWord() -> ChannelWord? {
        let before = self.place > 0 ? self.bytes[self.place - 1] : 0
        guard !MarkdownText.isLetterOrDigit(before), !"&#/=".utf8.contains(before),
            !MentionText.isMark(self.byte(after: 1))
        else { return nil }
        var end = self.place + 1
        var isNumber = true
        while end < self.bytes.count, end - self.place <= ChannelWord.nameBytesMax {
            let byte = self.bytes[end]
            if byte < 0x80 {
                guard MentionText.isNameByte(byte) else { break }
                isNumber = isNumber && MarkdownText.isDigit(byte)
                end += 1
            } else {
                let next = MarkdownText.scalar(self.bytes, at: end)
                guard MarkdownText.isWord(next.scalar) else { break }
                // `#️⃣` is a sign and two marks.
                isNumber = isNumber && !next.scalar.properties.isAlphabetic
                end += next.length
            }
        }
        self.steps += end - self.place
        guard !isNumber else { return nil }
        return ChannelWord(name: String(decoding: self.bytes[(self.place + 1)..<end], as: UTF8.self))
    }
}
