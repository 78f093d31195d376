/// A value that can stand in a literal for a `JSONObject`.
package protocol JSONRepresentable {
    var json: JSONValue { get }
}

extension JSONValue: JSONRepresentable { package var json: JSONValue { self } }
extension JSONObject: JSONRepresentable { package var json: JSONValue { .object(self) } }
extension String: JSONRepresentable { package var json: JSONValue { .string(self) } }
extension Bool: JSONRepresentable { package var json: JSONValue { .bool(self) } }
extension Int: JSONRepresentable { package var json: JSONValue { .integer(Int64(self)) } }
extension Int64: JSONRepresentable { package var json: JSONValue { .integer(self) } }
extension UInt32: JSONRepresentable { package var json: JSONValue { .integer(Int64(self)) } }
extension UInt64: JSONRepresentable { package var json: JSONValue { .integer(Int64(clamping: self)) } }
extension Array: JSONRepresentable where Element: JSONRepresentable {
    package var json: JSONValue { .array(self.map(\.json)) }
}

extension JSONObject {
    /// Fields whose value is nil are left out.
    package init(fields: KeyValuePairs<String, (any JSONRepresentable)?>) {
        self.init(fields.compactMap { name, value in value.map { Member(name: name, value: $0.json) } })
    }

    /// Replaces fields of the same name. A nil value changes nothing.
    package mutating func add(_ fields: KeyValuePairs<String, (any JSONRepresentable)?>) {
        self.add(contentsOf: JSONObject(fields: fields))
    }

    package mutating func add(contentsOf other: JSONObject) {
        for member in other.members {
            if let place = self.members.firstIndex(where: { $0.name.utf8.elementsEqual(member.name.utf8) }) {
                self.members[place] = member
            } else {
                self.members.append(member)
            }
        }
    }

    package var bytes: [UInt8] {
        var writer = JSONWriter()
        writer.value(JSONValue.object(self))
        return writer.bytes
    }
}
