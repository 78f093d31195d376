import JSON

/// Finds the payload in a request's body: a JSON object, a form with JSON in its field `payload`, or a form with `text`.
///
/// Scripts send these under any content type, and fields that are not encoded, so the bytes decide.
package enum HookBody {
    /// A push of 2,000 commits has some 60,000 values.
    private static let limits = JSONLimits(depthMax: 64, valuesMax: 200_000)
    private static let fieldsMax = 100

    package static func payload(_ body: [UInt8], contentType: String) throws(HookRefusal) -> JSONObject {
        let (bytes, charset) = Self.text(body, contentType)
        guard !bytes.isEmpty else { throw .invalidPayload("The body is empty.") }
        if Self.isJSON(bytes) { return try Self.object(bytes, charset) }
        // The whole object, encoded as if it were a form's value.
        if bytes.starts(with: "%7B".utf8) || bytes.starts(with: "%7b".utf8) {
            return try Self.object(BodyEncoding.percentDecoded(bytes), charset)
        }
        // In a value that was never encoded, a percent sign, a plus and an ampersand are text.
        if let value = Self.rawPayload(bytes), Self.isJSON(value), let object = try? Self.object(value, charset) {
            return object
        }
        let fields = try Self.fields(body, contentType)
        // Uptime Kuma calls the field `data`.
        if let field = fields.first(where: { $0.name == "payload" }) ?? fields.first(where: { $0.name == "data" }) {
            return try Self.object(BodyEncoding.narrowed(field.content), field.charset ?? charset)
        }
        guard fields.contains(where: { $0.name == "text" }) else {
            throw .invalidPayload("The body must be a JSON object, or a form with a 'payload' or 'text' field.")
        }
        return try Self.object(of: fields, charset)
    }

    /// The arguments of a Slack method: a JSON object, or the fields of a form.
    package static func arguments(_ body: [UInt8], contentType: String) throws(HookRefusal) -> JSONObject {
        let (bytes, charset) = Self.text(body, contentType)
        if bytes.isEmpty { return JSONObject() }
        if Self.isJSON(bytes) || contentType.lowercased().hasPrefix("application/json") {
            return try Self.object(bytes, charset)
        }
        let fields = try Self.fields(body, contentType)
        if let object = try? Self.object(of: fields, charset) { return object }
        // Earlier versions took forms in any charset. Replacement characters show what could not be read.
        let replaced = fields.map {
            MultipartForm.Part(
                name: $0.name, charset: nil, content: ArraySlice(String(decoding: $0.content, as: UTF8.self).utf8))
        }
        return try Self.object(of: replaced, nil)
    }

    private static func text(_ body: [UInt8], _ contentType: String) -> (bytes: ArraySlice<UInt8>, charset: String?) {
        (BodyEncoding.narrowed(body[...]).drop { $0 <= 0x20 }, MultipartForm.parameter("charset", in: contentType[...]))
    }

    private static func isJSON(_ bytes: ArraySlice<UInt8>) -> Bool {
        bytes.first == UInt8(ascii: "{") || bytes.first == UInt8(ascii: "[")
    }

    // MARK: JSON

    private static func object(_ bytes: ArraySlice<UInt8>, _ charset: String?) throws(HookRefusal) -> JSONObject {
        let bytes = try BodyEncoding.utf8(bytes, charset: charset)
        let value: JSONValue
        do throws(JSONError) {
            if let valid = try? JSONValue(parsing: bytes, limits: Self.limits) {
                value = valid
            } else {
                value = try JSONValue(parsing: JSONRepair.repaired(bytes), limits: Self.limits)
            }
        } catch {
            let offset = JSONRepair.offset(in: bytes, ofRepaired: error.offset)
            throw .invalidPayload("Invalid JSON at byte \(offset): \(error.reason.words).")
        }
        guard let object = value.printable.asObject else { throw .invalidPayload("The payload must be a JSON object.") }
        return object
    }

    // MARK: Forms

    /// From the value of `payload` to the end of the body.
    private static func rawPayload(_ body: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        let name = "payload=".utf8
        var rest = body
        while !rest.starts(with: name) {
            guard let end = rest.firstIndex(of: UInt8(ascii: "&")) else { return nil }
            rest = rest[(end + 1)...]
        }
        return rest.dropFirst(name.count).drop { $0 <= 0x20 }
    }

    private static func fields(_ body: [UInt8], _ contentType: String) throws(HookRefusal) -> [MultipartForm.Part] {
        if contentType.lowercased().hasPrefix("multipart/") {
            guard let parts = MultipartForm(contentType: contentType)?.parts(of: body), !parts.isEmpty else {
                throw .invalidPayload("The multipart body has no complete part with the boundary of its Content-Type.")
            }
            return parts
        }
        let items = Self.text(body, contentType).bytes.split(separator: UInt8(ascii: "&"), maxSplits: Self.fieldsMax)
        return items.filter { $0.contains(UInt8(ascii: "=")) }.map {
            let name = $0.prefix { $0 != UInt8(ascii: "=") }
            return MultipartForm.Part(
                name: String(decoding: BodyEncoding.percentDecoded(name.prefix(200)), as: UTF8.self), charset: nil,
                content: BodyEncoding.percentDecoded($0.dropFirst(name.count + 1)))
        }
    }

    /// Of fields with the same name the first counts.
    private static func object(of fields: [MultipartForm.Part], _ charset: String?) throws(HookRefusal) -> JSONObject {
        var members: [JSONObject.Member] = []
        for field in fields where !members.contains(where: { $0.name.utf8.elementsEqual(field.name.utf8) }) {
            let bytes = try BodyEncoding.utf8(field.content, charset: field.charset ?? charset)
            members.append(
                .init(name: field.name, value: JSONValue.string(String(decoding: bytes, as: UTF8.self)).printable))
        }
        return JSONObject(members)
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
    package subscript(name: String) -> JSONValue? { self.asObject?[name] }

    /// A string that is not blank.
    package var words: String? {
        guard let text = self.asString, text.contains(where: { !$0.isWhitespace }) else { return nil }
        return text
    }

    /// A string, or a number as people write it.
    package var label: String? {
        switch self {
        case .integer(let integer): String(integer)
        case .number(let number): HookText.number(number)
        case .string: self.words
        case .null, .bool, .array, .object: nil
        }
    }

    /// A whole number, also one in quotation marks.
    package var whole: Int64? { self.asInteger ?? self.asString.flatMap { Int64($0) } }

    package var asDouble: Double? {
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
    package subscript(_ first: String, _ second: String, _ rest: String...) -> JSONValue? {
        var value = self[first]?[second]
        for name in rest { value = value?[name] }
        return value
    }
}
