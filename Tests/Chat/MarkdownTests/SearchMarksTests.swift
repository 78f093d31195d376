import ChatMachine
import ChatModel
import Testing

@testable import ClientProtocol

/// The places that a client marks in a message that was found.
@Suite struct SearchMarksTests {
    /// The marked parts of a text, cut by UTF-16 units as a browser cuts them.
    private func marked(_ query: String, _ text: String) throws -> [String] {
        let units = Array(text.utf16)
        return SearchMarks(try SearchText(query).terms).places(in: text).map { place in
            String(decoding: units[place.offset..<(place.offset + place.length)], as: UTF16.self)
        }
    }

    @Test(
        arguments: [
            ("lunch", "🥪 **Lunch** at one? `lunch`!", ["Lunch", "lunch"]),
            ("deploy", "Deployed, we deploy; no employee", ["Deployed", "deploy"]),
            ("\"deploy\"", "Deployed, we deploy", ["deploy"]),
            ("lodz strasse", "Łódź, Hauptstraße, Straße", ["Łódź", "Straße"]),
            ("qua*", "A quick quartz quay", ["quartz", "quay"]),
            ("\"next to us\"", "next to us. Next to\nus, next to him", ["next to us", "Next to\nus"]),
            ("error.log", "see error.log, the log of an error", ["error.log"]),
            ("京都", "今日は東京都から京都へ", ["京都", "京都"]),
            ("👍", "ok 👍🏽 fine 👋", ["👍🏽"]),
            ("c++", "C, C++ or C#", ["C++"]),
            ("lunch -rain", "lunch without rain", ["lunch"]),
            ("from:me", "from me", []),
            ("x", "", []),
        ] as [(String, String, [String])])
    func `what was looked for is marked as it was written`(query: String, text: String, parts: [String]) throws {
        #expect(try self.marked(query, text) == parts)
    }

    @Test func `places that touch or overlap are one`() throws {
        #expect(try self.marked("\"one two\" \"two three\" four", "one two three, four") == ["one two three", "four"])
        #expect(try self.marked("東 京", "東京") == ["東京"])
    }

    @Test func `a word that stands everywhere is marked a hundred times`() throws {
        let text = String(repeating: "a b ", count: MessageContent.textBytesMax / 4)
        let marked = try self.marked("a* \"b a b a c\" a", text)
        #expect(marked == Array(repeating: "a", count: SearchMarks.placesMax))
    }
}
