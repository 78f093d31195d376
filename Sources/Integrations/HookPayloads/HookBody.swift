import ClientProtocol

/// Finds the JSON object in a request's body: the body itself, or the form field `payload`.
///
/// Scripts send both under any content type, and fields that are not encoded, so the bytes decide.
enum HookBody {
    /// A push of 2,000 commits has some 60,000 values.
    private static let limits = JSONLimits(depthMax: 64, valuesMax: 200_000)
    private static let field = Array("payload=".utf8)

    static func payload(_ body: [UInt8], contentType: String) throws(HookRefusal) -> JSONObject {
        var rest = Self.utf8(body)[...]
        if rest.starts(with: [0xEF, 0xBB, 0xBF]) { rest = rest.dropFirst(3) }
        rest = rest.drop { $0 <= 0x20 }
        guard let first = rest.first else { throw .invalidPayload("The body is empty.") }
        if first == UInt8(ascii: "{") || first == UInt8(ascii: "[") { return try Self.object(Array(rest)) }
        if contentType.lowercased().hasPrefix("multipart/") {
            throw .invalidPayload("Multipart bodies are not supported. Send JSON, or a form with a 'payload' field.")
        }
        guard let value = Self.formField(rest) else {
            throw .invalidPayload("The body must be a JSON object or a form with a 'payload' field.")
        }
        // A percent sign or a plus in a text that was never encoded is what it is.
        if value.first == UInt8(ascii: "{"), let object = try? Self.object(Array(value)) { return object }
        return try Self.object(Self.decoded(value.prefix { $0 != UInt8(ascii: "&") }))
    }

    /// Files that Windows saves may be in UTF-16, and begin with a mark that says so.
    private static func utf8(_ body: [UInt8]) -> [UInt8] {
        let isLittle = body.starts(with: [0xFF, 0xFE])
        guard isLittle || body.starts(with: [0xFE, 0xFF]) else { return body }
        let (high, low) = isLittle ? (1, 0) : (0, 1)
        let units = stride(from: 0, to: body.count - 1, by: 2).map { (place: Int) -> UInt16 in
            UInt16(body[place + high]) << 8 | UInt16(body[place + low])
        }
        return Array(String(decoding: units, as: UTF16.self).utf8)
    }

    private static func object(_ bytes: [UInt8]) throws(HookRefusal) -> JSONObject {
        let value: JSONValue
        do throws(JSONError) {
            value = try JSONValue(parsing: bytes, limits: Self.limits)
        } catch {
            throw .invalidPayload("Invalid JSON at byte \(error.offset): \(error.reason.words).")
        }
        guard let object = value.printable.asObject else { throw .invalidPayload("The payload must be a JSON object.") }
        return object
    }

    /// From the field's value to the end of the body.
    private static func formField(_ body: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        var rest = body
        while !rest.starts(with: Self.field) {
            guard let end = rest.firstIndex(of: UInt8(ascii: "&")) else { return nil }
            rest = rest[(end + 1)...]
        }
        return rest.dropFirst(Self.field.count)
    }

    /// What is no escape stays as it is.
    private static func decoded(_ value: ArraySlice<UInt8>) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(value.count)
        var place = value.startIndex
        while place < value.endIndex {
            let byte = value[place]
            if byte == UInt8(ascii: "%"), place + 2 < value.endIndex, let high = Self.digit(value[place + 1]),
                let low = Self.digit(value[place + 2])
            {
                bytes.append(high << 4 | low)
                place += 3
            } else {
                bytes.append(byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
                place += 1
            }
        }
        return bytes
    }

    private static func digit(_ byte: UInt8) -> UInt8? {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): byte - UInt8(ascii: "0")
        case UInt8(ascii: "a")...UInt8(ascii: "f"): byte - UInt8(ascii: "a") + 10
        case UInt8(ascii: "A")...UInt8(ascii: "F"): byte - UInt8(ascii: "A") + 10
        default: nil
        }
    }
}

extension JSONError.Reason {
    /// For the person who wrote the script.
    fileprivate var words: String {
        switch self {
        case .unexpectedEnd: "unexpected end of input"
        case .unexpectedByte: "unexpected character"
        case .byteOrderMark: "unexpected byte order mark"
        case .controlCharacter: "a string contains a line break or another control character"
        case .invalidEscape: "invalid escape sequence"
        case .loneSurrogate: "incomplete surrogate pair"
        case .invalidUTF8: "invalid UTF-8"
        case .invalidNumber: "invalid number"
        case .numberOutOfRange: "number out of range"
        case .tooDeep: "nested too deeply"
        case .tooManyValues: "too many values"
        case .duplicateName: "duplicate key"
        case .trailingBytes: "unexpected text after the end"
        }
    }
}

extension JSONValue {
    /// A member of an object; nil for what is no object.
    subscript(name: String) -> JSONValue? { self.asObject?[name] }

    /// A string that is not blank.
    var words: String? {
        guard let text = self.asString, text.contains(where: { !$0.isWhitespace }) else { return nil }
        return text
    }

    /// A string, or a number as people write it.
    var label: String? {
        switch self {
        case .integer(let integer): String(integer)
        case .number(let number): HookText.number(number)
        case .string: self.words
        case .null, .bool, .array, .object: nil
        }
    }

    /// A whole number, also one in quotation marks.
    var whole: Int64? { self.asInteger ?? self.asString.flatMap { Int64($0) } }

    var asDouble: Double? {
        switch self {
        case .integer(let integer): Double(integer)
        case .number(let number): number
        case .string(let text): Double(text)
        case .null, .bool, .array, .object: nil
        }
    }
}

extension JSONObject {
    /// The value at the end of a path of names.
    subscript(_ first: String, _ second: String, _ rest: String...) -> JSONValue? {
        var value = self[first]?[second]
        for name in rest { value = value?[name] }
        return value
    }
}
