import ClientProtocol
import JSON

/// The body of a person's request about a control or a view.
package struct ControlRequest: Sendable {
    package static let clientIDBytesMax = 32
    package static let queryBytesMax = 1_024

    package let blockID: String
    package let actionID: String
    /// nil if absent, which differs from `null`: that clears a control.
    package let value: JSONValue?
    package let values: JSONObject
    package let query: String
    package let closesAll: Bool
    package let clientID: String?

    package init(_ object: JSONObject, namesControl: Bool = false) throws(Problem) {
        var fields = FieldReader(object)
        self.blockID = namesControl ? fields.string("block_id") ?? "" : ""
        self.actionID = namesControl ? fields.string("action_id") ?? "" : ""
        self.value = object["value"]
        self.values = object["values"]?.asObject ?? JSONObject()
        self.query = fields.optionalString("query") ?? ""
        self.closesAll = fields.optionalFlag("all") ?? false
        self.clientID = try Self.clientID(in: object)
        let isNested = object["values"]?.asObject?.members.allSatisfy { $0.value.asObject != nil }
        if object["values"] ?? .null != .null, isNested != true {
            fields.refuse("values", .wrongType("an object of the form {block_id: {action_id: value}}"))
        }
        if self.query.utf8.count > Self.queryBytesMax {
            fields.refuse("query", .tooLong(max: Self.queryBytesMax, .bytes))
        }
        if let problem = fields.problem { throw problem }
    }

    package static func clientID(in object: JSONObject) throws(Problem) -> String? {
        guard let value = object["client_id"], value != .null else { return nil }
        guard let id = value.asString, id.utf8.count <= Self.clientIDBytesMax else {
            throw Problem([
                FieldError(
                    field: "client_id", .invalidFormat("must be a string of at most \(Self.clientIDBytesMax) bytes"))
            ])
        }
        return id
    }
}
