import Testing

@testable import JSON

@Suite struct CanonicalTests {
    @Test(arguments: [
        (#"{"a":1,"b":2}"#, #"{"b":2,"a":1}"#), (#"{"a":1}"#, " {\n\t\"a\" : 1 }\r\n"), (#"{"a":7}"#, #"{"a":7.0}"#),
        (#"{"a":70e-1}"#, #"{"a":7}"#), (#"{"a":0}"#, #"{"a":-0.0}"#), (#"{"a":"ä/"}"#, #"{"a":"\u00e4\/"}"#),
        (#"{"a":"🎉"}"#, #"{"a":"\ud83c\udf89"}"#), (#"{"\u0061":1}"#, #"{"a":1}"#), (#"{"a":1e2}"#, #"{"a":100}"#),
        (#"[{"x":{"a":[],"b":null}}]"#, #"[{"x":{"b":null,"a":[]}}]"#), (#"{"a":1.50}"#, #"{"a":15e-1}"#),
    ])
    func `texts that mean the same have one form`(_ one: String, _ other: String) throws {
        #expect(try JSONValue(parsing: one).canonical == JSONValue(parsing: other).canonical)
    }

    @Test(arguments: [
        (#"{"a":[1,2]}"#, #"{"a":[2,1]}"#), (#"{"a":1}"#, #"{"a":"1"}"#), (#"{"a":null}"#, "{}"),
        (#"{"a":true}"#, #"{"a":1}"#), (#"{"a":1}"#, #"{"A":1}"#), (#"{"a":"x"}"#, #"{"a":"x "}"#),
        (#"{"a":1.5}"#, #"{"a":1}"#), ("{}", "[]"),
    ])
    func `others do not`(_ one: String, _ other: String) throws {
        #expect(try JSONValue(parsing: one).canonical != JSONValue(parsing: other).canonical)
    }
}
