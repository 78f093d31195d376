import ClientProtocol
import JSON
import Testing

@testable import HookPayloads
@testable import SlackFormat

func hookText(
    _ body: String, _ format: HookFormat = .slack, event: String? = nil, type: String = "application/json"
) throws(HookRefusal) -> String? {
    try HookRequest(format, contentType: type, event: event, body: Array(body.utf8)).post()?.text
}

/// How bodies arrive: scripts encode them, or not, under any content type.
@Suite struct HookBodyTests {
    private static let form = "application/x-www-form-urlencoded"

    @Test(arguments: [
        (#"{"text":"50 % of 1+2"}"#, "application/json"),
        (#"{"text":"50 % of 1+2"}"#, Self.form),
        ("\u{FEFF} \r\n{\"text\":\"50 % of 1+2\"}\n", "application/json;charset=utf-8"),
        (#"payload={"text":"50 % of 1+2"}"#, Self.form),
        (#"payload=%7B%22text%22%3A%2250+%25+of+1%2B2%22%7D"#, Self.form),
        (#"payload=%7b%22text%22%3a%2250%20%25%20of%201%2b2%22%7d"#, ""),
        (#"token=a&payload=%7B%22text%22%3A%2250+%25+of+1%2B2%22%7D&b=c"#, Self.form),
        (#"payload={"text":"50+%25+of+1%2B2"}&b=c"#, Self.form),
        (#"%7B%22text%22%3A%2250+%25+of+1%2B2%22%7D"#, Self.form),
        ("username=a&text=50+%25+of+1%2B2", Self.form),
        (
            "--b\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n--bc\r\n--b\r\ncontent-disposition: form-data; name=payload\r\n\r\n{\"text\":\"50 % of 1+2\"}\r\n--b--\r\n",
            "multipart/form-data; boundary=\"b\""
        ),
        ("--b\nContent-Disposition: form-data; name=\"text\"\n\n50 % of 1+2\n--b--", "multipart/form-data;boundary=b"),
    ])
    func `JSON and forms mean the same`(body: String, type: String) throws {
        #expect(try hookText(body, type: type) == "50 % of 1+2")
    }

    @Test(arguments: [
        ("", "invalid_payload"), ("hello", "invalid_payload"), ("payload=", "invalid_payload"),
        ("{\"text\":", "invalid_payload"), ("[1]", "invalid_payload"), (#"{"text":5}"#, "invalid_payload"),
        (#"{"text":"a","attachments":{}}"#, "invalid_payload"), (#"{"attachments":["a"]}"#, "invalid_payload"),
        ("{\"text\":\"\u{7}\"}", "no_text"), (String(repeating: "[", count: 5_000), "invalid_payload"),
        ("{}", "no_text"), (#"{"text":""}"#, "no_text"), (#"{"text":" \n "}"#, "no_text"),
        (#"{"text":null,"attachments":[{}],"blocks":[]}"#, "no_text"),
        ("{\"attachments\":[\(String(repeating: "{},", count: 100)){}]}", "too_many_attachments"),
    ])
    func `a refusal has Slack's word and a cause`(body: String, word: String) {
        do throws(HookRefusal) {
            let text = try hookText(body)
            Issue.record("\(text ?? "nil")")
        } catch {
            #expect(error.word == word)
            #expect(!error.detail.isEmpty)
        }
    }

    @Test(arguments: [true, false])
    func `files in UTF-16 are taken`(isLittle: Bool) throws {
        let units = Array("\u{FEFF}{\"text\":\"naïve 🎉\"}".utf16)
        let body = units.flatMap {
            isLittle ? [UInt8($0 & 0xFF), UInt8($0 >> 8)] : [UInt8($0 >> 8), UInt8($0 & 0xFF)]
        }
        #expect(try HookRequest(.slack, body: body).post()?.text == "naïve 🎉")
    }

    @Test(
        arguments: [
            ([0x6E, 0x61, 0xEF, 0x76, 0x65], "naïve"), ([0x80, 0x20, 0x84, 0xDF, 0x93, 0xE4], "€ „ß“ä"),
            ([0xC3, 0xA4, 0x20, 0xF6], "ä ö"), ([0xC3, 0xA4, 0xE2, 0x82], "ä\u{FFFD}"),
        ] as [([UInt8], String)])
    func `what is not UTF-8 is Windows-1252`(bytes: [UInt8], expected: String) throws {
        let body = Array(#"{"text":""#.utf8) + bytes + Array(#""}"#.utf8)
        #expect(try HookRequest(.slack, body: body).post()?.text == expected)
    }

    @Test func `a method's form in another charset still arrives`() throws {
        let type = "application/x-www-form-urlencoded; charset=koi8-r"
        let arguments = try HookBody.arguments(Array("text=db1+".utf8) + [0xE4], contentType: type)
        #expect(arguments["text"]?.asString == "db1 \u{FFFD}")
    }

    @Test func `another declared charset is refused by name`() {
        let body = Array(#"{"text":""#.utf8) + [0xE4, 0xE0] + Array(#""}"#.utf8)
        #expect(throws: HookRefusal.invalidPayload("The charset 'koi8-r' is not supported. Send UTF-8.")) {
            try HookRequest(.slack, contentType: "application/json; charset=koi8-r", body: body).post()
        }
    }

    @Test(arguments: [
        ("{\"text\":\"a\r\n\tb\"}", "a\r\n\tb"), (#"{"text":"a\nC:\Users\tom b\tc"}"#, "a\nC:\\Users\\tom b\tc"),
        (#"{"text":"Error:\nmatch \d+"}"#, "Error:\nmatch \\d+"), (#"{'text':'a "b" c\'s',}"#, #"a "b" c's"#),
        (#"{"text":"\ud83d\ude00, ] \ud83d","a":[1,],}"#, "😀, ] \u{FFFD}"),
    ])
    func `JSON from scripts is repaired`(body: String, expected: String) throws {
        #expect(try HookBody.payload(Array(body.utf8), contentType: "")["text"]?.asString == expected)
    }

    @Test func `an error's offset is in the body as it was sent`() {
        #expect(throws: HookRefusal.invalidPayload("Invalid JSON at byte 13: unexpected character.")) {
            try hookText("{\"text\":\"a\n\n\"b\"}")
        }
    }

    @Test(arguments: [1, 7, 1_000])
    func `a form's file is found in pieces of any size`(step: Int) throws {
        let form = try #require(MultipartForm(contentType: "multipart/form-data; boundary=b"))
        let field = "--b\r\nContent-Disposition: form-data; name="
        let body = Array("\(field)a\r\n\r\n1\r\n\(field)f; filename=\"f.txt\"\r\n\r\none\r\ntwo\r\n--b--\r\n".utf8)
        func read(size: UInt64) throws -> [UInt8] {
            var file = MultipartFile(in: form, size: size)
            var content: [UInt8] = []
            for start in stride(from: 0, to: body.count, by: step) {
                content += try file.take(Array(body[start...].prefix(step)))
            }
            try file.finish()
            return content
        }
        #expect(try read(size: 8) == Array("one\r\ntwo".utf8))
        for size: UInt64 in [0, 7, 9, 100] { #expect(throws: MultipartFile.Invalid.self) { try read(size: size) } }
    }

    @Test(arguments: [
        #"{"text":"\u001b[1;31mred\u001b[0m\u0000 [x]\u0007"}"#,
        #"{"text":"","attachments":[{"text":"re\bd \u001b[K[x]"}]}"#,
        #"{"msg":"\u001b[31mred\u001b[m [x]\u007f"}"#,
    ])
    func `colour codes of terminals are left out`(body: String) throws {
        #expect(try hookText(body) == "red [x]")
    }

    @Test(arguments: [
        ("2030-01-02T03:00:00Z", "2030-01-02T03:29:00.5Z"), ("2030-01-02 03:00:00 UTC", "2030-01-02 03:29:00"),
        ("2030-01-02 04:00:00 +0100", "2030-01-02T02:29:59-01:00"),
        ("2030-01-02T03:00:00+0000", "2030-01-02 03:29:00Z"),
    ])
    func `times are read as tools write them`(start: String, end: String) throws {
        let alert = #"{"status":"resolved","startsAt":"\#(start)","endsAt":"\#(end)"}"#
        #expect(try hookText("{\"alerts\":[\(alert)]}") == "🟢 **Alert** resolved after 29 min")
    }
}
