import ChatModel
import ClusterModel
import JSON
import Markdown

/// Pieces of text that all payloads are written with.
package enum HookText {
    /// Of a title, in characters.
    package static let titleMax = 200
    private static let quoteLinesMax = 4
    private static let quoteMax = 400
    /// Bytes of a text that its beginning is looked for in.
    private static let readMax = 8_192

    // MARK: Lines

    /// A first line in plain text, cut for display.
    package static func title(_ text: String, max: Int = Self.titleMax) -> String {
        let line =
            text.prefix(bytes: Self.readMax).split(whereSeparator: \.isNewline).first {
                $0.contains { !$0.isWhitespace }
            } ?? ""
        var rest = line.drop(while: \.isWhitespace)
        while rest.last?.isWhitespace == true { rest.removeLast() }
        return rest.count > max ? String(rest.prefix(max - 1)) + "…" : String(rest)
    }

    package static func plainTitle(_ text: String) -> String {
        MarkdownWriting.plain(Self.title(text), keepsCode: true)
    }

    package static func linkedTitle(_ text: String, _ address: JSONValue?) -> String {
        MarkdownWriting.link(Self.title(text), to: address?.asString, keepsCode: true)
    }

    /// The beginning of what somebody wrote, as a quote; nil where nothing of it is text.
    ///
    /// It is Markdown, so its emphasis stays. Comments of HTML, pictures and blocks of code are left out.
    package static func quote(_ text: String?) -> String? {
        guard let text else { return nil }
        var lines: [String] = []
        var length = 0
        for line in Self.withoutComments(text.prefix(bytes: Self.readMax)[...]).split(whereSeparator: \.isNewline) {
            guard lines.count < Self.quoteLinesMax, length < Self.quoteMax, !line.hasPrefix("```") else { break }
            guard line.contains(where: { !$0.isWhitespace }), !line.hasPrefix("![") else { continue }
            let shown =
                line.count > Self.quoteMax - length ? String(line.prefix(Self.quoteMax - length)) + "…" : String(line)
            length += shown.count
            lines.append("> " + shown.replacing("<#", with: "\\<#"))
        }
        return lines.isEmpty ? nil : lines.joined(separator: "\n")
    }

    private static func withoutComments(_ text: Substring) -> String {
        var rest = text
        var kept = ""
        while let start = rest.firstRange(of: "<!--") {
            kept += rest[..<start.lowerBound]
            guard let end = rest[start.upperBound...].firstRange(of: "-->") else { return kept }
            rest = rest[end.upperBound...]
        }
        return kept + rest
    }

    package static func lines(_ lines: [String?]) -> String {
        lines.compactMap { $0 }.filter { !$0.isEmpty }.joined(separator: "\n")
    }

    /// Short facts beside each other.
    package static func facts(_ facts: [String?]) -> String {
        facts.compactMap { $0 }.filter { !$0.isEmpty }.joined(separator: " · ")
    }

    // MARK: Numbers and times

    package static func count(_ count: Int, _ noun: String) -> String { "\(count) \(noun)\(count == 1 ? "" : "s")" }

    /// Three digits are enough to see what is wrong.
    package static func number(_ number: Double) -> String {
        let factor: Double = abs(number) >= 10 ? 10 : 1_000
        let rounded = (number * factor).rounded() / factor
        return Int64(exactly: rounded).map { String($0) } ?? String(rounded)
    }

    package static func duration(seconds: Double) -> String? {
        guard seconds >= 0, seconds < 1e9 else { return nil }
        let seconds = Int(seconds)
        if seconds < 60 { return "\(seconds) s" }
        if seconds < 3_600 { return "\(seconds / 60) min" }
        if seconds < 86_400 {
            return "\(seconds / 3_600) h" + (seconds / 60 % 60 > 0 ? " \(seconds / 60 % 60) min" : "")
        }
        return Self.count(seconds / 86_400, "day")
    }

    /// Between two times; those without a zone are in UTC.
    package static func duration(from start: JSONValue?, to end: JSONValue?) -> String? {
        guard let start = start?.asString.flatMap(Self.time), let end = end?.asString.flatMap(Self.time) else {
            return nil
        }
        return Self.duration(seconds: Double(end.timestamp.milliseconds - start.timestamp.milliseconds) / 1_000)
    }

    /// `2030-01-02 03:04:05 +0100` and `… UTC` are written as well.
    private static func time(_ text: String) -> CalendarTime? {
        var text = String(text.prefix(40)).replacing(" UTC", with: "Z")
        text = text.replacing(" ", with: "T", maxReplacements: 1).replacing(" ", with: "")
        let offset = text.suffix(5)
        if offset.hasPrefix("+") || offset.hasPrefix("-"), offset.dropFirst().allSatisfy(\.isNumber) {
            text.insert(":", at: text.index(text.endIndex, offsetBy: -2))
        }
        return CalendarTime(text) ?? CalendarTime(text + "Z")
    }

    // MARK: White space

    /// The whole text, with spaces for its line breaks.
    package static func oneLine(_ text: String) -> String {
        text.split(whereSeparator: \.isNewline).map { Self.trimmed(String($0)) }.filter { !$0.isEmpty }
            .joined(separator: " ")
    }

    package static func trimmed(_ text: String) -> String {
        var rest = text[...]
        while rest.last?.isWhitespace == true { rest.removeLast() }
        while rest.first?.isWhitespace == true { rest.removeFirst() }
        return String(rest)
    }
}
