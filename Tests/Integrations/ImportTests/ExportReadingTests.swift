import JSON
import Testing

@testable import Import

struct ExportReadingTests {
    /// `line:text` of each record. The result must not depend on where the chunks end.
    private func split(_ text: String, bytesMax: Int = 100) -> [String] {
        let bytes = Array(text.utf8)
        let results = [1, 2, 7, max(bytes.count, 1)].map { size in
            var splitter = JSONSplitter(bytesMax: bytesMax)
            var records = stride(from: 0, to: bytes.count, by: size).flatMap {
                splitter.add(Array(bytes[$0...].prefix(size)))
            }
            if let last = splitter.finish() { records.append(last) }
            return records.map { record in
                "\(record.line):" + (record.bytes.map { String(decoding: $0, as: UTF8.self) } ?? "too large")
            }
        }
        #expect(Set(results).count == 1)
        return results[0]
    }

    @Test func splitsArraysAndLines() {
        #expect(self.split(#"[{"a":"}\"\\"},{"b":[{}]}]"#) == [#"1:{"a":"}\"\\"}"#, #"1:{"b":[{}]}"#])
        #expect(self.split("{}\r\n\r\n{\n  \"a\": 1\n}") == ["1:{}", "3:{\n  \"a\": 1\n}"])
        #expect(self.split("[\n{\n\"a\": [\n{}\n]\n}\n]") == ["2:{\n\"a\": [\n{}\n]\n}"])
        #expect(self.split(" [ ] ").isEmpty)
    }

    @Test func findsTheRecordAfterADamagedOne() {
        #expect(self.split("{\"a\":\"cut\n{}\nnoise {\n{}") == ["1:{\"a\":\"cut\n", "2:{}", "3:noise {", "4:{}"])
        #expect(self.split("[\n {\"a\":{},\n {}\n]") == ["2:{\"a\":{},\n ", "3:{}"])
        #expect(self.split("[null,\"a,b\",{}]") == ["1:null", "1:\"a,b\"", "1:{}"])
        #expect(self.split(#"[{"a":"0123456789"},{}]"#, bytesMax: 10) == ["1:too large", "1:{}"])
    }

    @Test func convertsUTF16ThatIsCutInsideACharacter() {
        let text = "[\"🙂ü\"]"
        let bytes: [UInt8] = [0xFF, 0xFE] + text.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
        for cut in 3..<bytes.count {
            var converter = UTF8Converter()
            let converted = converter.convert(Array(bytes[..<cut])) + converter.convert(Array(bytes[cut...]))
            #expect(converted == Array(text.utf8))
        }
    }

    @Test func readsSlacksTimestamps() {
        func id(_ value: JSONValue) -> String? { SlackTimestamp(ExportJSON(value))?.id }
        #expect(id(.string("1622538000.000200")) == "1622538000000200")
        #expect(id(.string("1622538000.5")) == id(.number(1_622_538_000.5)))
        #expect(id(.integer(1_622_538_000)) == "1622538000000000")
        for invalid in ["", ".", "0", "-1.0", "1.2.3", "1e9", "99999999999999999999.0"] {
            #expect(id(.string(invalid)) == nil)
        }
    }

    @Test(arguments: [
        ("<https://f.example/files-pri/T-F/a?t=secret|a>", "<https://f.example/files-pri/T-F/a|a>"),
        ("https://f.example/files-tmb/a?t=secret&amp;w=1", "https://f.example/files-tmb/a?w=1"),
        (#"{"url":"https://f.example/a?w=1&t=xoxe-1"}"#, #"{"url":"https://f.example/a?w=1"}"#),
        (
            "https://f.example/files-pri/a https://v.example/?t=90",
            "https://f.example/files-pri/a https://v.example/?t=90"
        ),
    ])
    func removesOnlyDownloadTokens(text: String, expected: String) {
        #expect(SlackTokens.removed(from: text) == expected)
    }
}
