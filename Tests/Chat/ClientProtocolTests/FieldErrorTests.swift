import Testing

@testable import ClientProtocol

@Suite struct FieldErrorTests {
    @Test(arguments: [
        (Violation.required, #""is required","code":"required""#),
        (.tooLong(max: 9, .bytes), #""must have at most 9 bytes","code":"too_long","max":9,"unit":"bytes""#),
        (.tooMany(max: 3), #""must have at most 3 items","code":"too_many","max":3,"unit":"items""#),
        (.outOfRange(-5...5), #""must be from -5 to 5","code":"out_of_range","min":-5,"max":5"#),
        (
            .tooFarAhead(daysMax: 7),
            #""must be at most 7 days in the future","code":"outside_time_window","max":7,"unit":"days""#
        ),
    ])
    func `a problem and an error frame have the same code and limits`(violation: Violation, members: String) {
        let problem = Problem([FieldError(field: "x", violation)])
        for bytes in [problem.body(requestID: "r"), ServerFrame.error(nil, problem)] {
            #expect(
                String(decoding: bytes, as: UTF8.self).hasSuffix(#""errors":[{"field":"x","detail":\#(members)}]}"#))
        }
    }

    @Test func `a limit that a double cannot hold is only in the text`() {
        let violation = Violation.outOfRange(0...UInt64.max)
        #expect(violation.detail == "must be from 0 to 18446744073709551615")
        #expect(violation.min == 0 && violation.max == nil)
        #expect(Violation.outOfRange(0...Int64.max).max == nil)
    }

    @Test(arguments: [
        (TextRule.username, "a", FieldErrorCode.tooShort),
        (.username, String(repeating: "a", count: 33), .tooLong),
        (.username, "a b", .usernameCharacters),
        (.username, "-ab", .usernameStart),
        (.displayName, String(repeating: "a", count: 9_000), .tooLong),
        (.displayName, "a\u{200B}", .invisibleCharacters),
        (.displayName, " a", .outerWhitespace),
        (.emailAddress, "a", .invalidEmail),
        (.postedText, "", .tooShort),
        (.postedText, " ", .blank),
    ])
    func `a text rule names its cause`(rule: TextRule, text: String, code: FieldErrorCode) {
        #expect(rule.complaint(about: text)?.code == code)
    }

    @Test func `a length outside its range has both limits`() throws {
        let violation = try #require(TextRule.password.complaint(about: "short"))
        #expect(violation.detail == "must have 8 to 1024 bytes")
        #expect(violation.min == 8 && violation.max == 1_024 && violation.unit == .bytes)
    }
}
