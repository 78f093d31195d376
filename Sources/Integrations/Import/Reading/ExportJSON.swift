import ClientProtocol
import JSON
import SlackFormat

/// A value of an export. A field that is absent, null or of another type reads as empty, and numbers and flags may be
/// strings: formats have changed over the years, and other tools write them too.
struct ExportJSON {
    let value: JSONValue

    init(_ value: JSONValue) { self.value = value }

    /// The `details` of an `ExportBody`, which `encoded` wrote.
    init(details: String) {
        self.value = details.isEmpty ? .null : (try? Self.parse(Array(details.utf8)).value) ?? .null
    }

    /// Repairs strings that are not strictly valid. Slack, for one, cuts previews in the middle of an emoji.
    static func parse(_ bytes: [UInt8]) throws(JSONError) -> (value: JSONValue, isRepaired: Bool) {
        let limits = JSONLimits(depthMax: 64, valuesMax: 2_000_000)
        do {
            return (try JSONValue(parsing: bytes, limits: limits), false)
        } catch {
            guard [.loneSurrogate, .invalidUTF8, .controlCharacter].contains(error.reason) else { throw error }
            let repaired = JSONRepair.repaired(Array(String(decoding: bytes, as: UTF8.self).utf8))
            return (try JSONValue(parsing: repaired, limits: limits), true)
        }
    }

    /// Null and empty arrays are left out. The result is empty if nothing remains.
    static func encoded(_ fields: KeyValuePairs<String, JSONValue>) -> String {
        let members = Self.object(fields).members
        guard !members.isEmpty else { return "" }
        var writer = JSONWriter()
        writer.value(JSONValue.object(JSONObject(members)))
        return String(decoding: writer.bytes, as: UTF8.self)
    }

    static func object(_ fields: KeyValuePairs<String, JSONValue>) -> JSONObject {
        JSONObject(
            fields.filter { $0.value != .null && $0.value.asArray?.isEmpty != true }
                .map { JSONObject.Member(name: $0.key, value: $0.value) })
    }

    subscript(name: String) -> ExportJSON { ExportJSON(self.value.asObject?[name] ?? .null) }

    var isObject: Bool { self.value.asObject != nil }
    var items: [ExportJSON] { self.value.asArray?.map(ExportJSON.init) ?? [] }

    /// nil if it is blank.
    var text: String? {
        if case .integer(let number) = self.value { return String(number) }
        return self.value.asString.flatMap { $0.unicodeScalars.allSatisfy(\.properties.isWhitespace) ? nil : $0 }
    }

    var flag: Bool? {
        self.value.asBool ?? self.text.flatMap { ["true": true, "false": false, "1": true, "0": false][$0] }
    }
    var isTrue: Bool { self.flag == true }
    var integer: Int64? { self.value.asInteger ?? self.value.asString.flatMap { Int64($0) } }

    /// A time in milliseconds. Exports write 0 for none.
    var milliseconds: Int64? { self.integer.flatMap { (1...Self.millisecondsMax).contains($0) ? $0 : nil } }

    /// The end of the year 9999.
    static let millisecondsMax: Int64 = 253_402_300_799_999
}

/// A short value that is the same in every run, to tell records apart that have no id.
func fingerprint(of texts: [String]) -> String {
    // FNV-1a.
    var hash: UInt64 = 0xCBF2_9CE4_8422_2325
    for text in texts {
        for byte in text.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        hash = (hash ^ 0xFF) &* 0x100_0000_01B3
    }
    return String(hash, radix: 36)
}
