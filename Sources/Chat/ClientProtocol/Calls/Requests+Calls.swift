import ChatModel
import ClusterModel
import JSON

/// What a client says about a call over the socket.
package enum CallFrame: Sendable, Hashable {
    case join(MessageID, seat: UInt32?)
    case leave(MessageID)
    /// `data` is JSON, and means nothing to the server.
    case signal(MessageID, to: UInt32, data: [UInt8])

    package static let dataBytesMax = 32 << 10
    private static let seats: ClosedRange<Int64> = 1...Int64(UInt32.max)

    init?(_ type: String, _ fields: inout FieldReader) {
        guard let call = fields.messageID("call_id") else { return nil }
        switch type {
        case "call.join":
            guard let seat = fields.integer("seat", in: Self.seats, default: 0) else { return nil }
            self = .join(call, seat: seat == 0 ? nil : UInt32(seat))
        case "call.leave": self = .leave(call)
        default:
            let seat = fields.requiredInteger("to", in: Self.seats)
            guard let data = Self.data(&fields), let seat else { return nil }
            self = .signal(call, to: UInt32(seat), data: data)
        }
    }

    private static func data(_ fields: inout FieldReader) -> [UInt8]? {
        guard let value = fields.object["data"], value != .null else {
            fields.refuse("data", .required)
            return nil
        }
        var writer = JSONWriter()
        writer.value(value)
        guard writer.bytes.count <= Self.dataBytesMax else {
            fields.refuse("data", .tooLong(max: Self.dataBytesMax, .bytes))
            return nil
        }
        return writer.bytes
    }
}

/// `POST /v1/channels/{id}/call`
package struct StartCallRequest: Sendable, Hashable {
    package let kind: CallKind

    package init(_ object: JSONObject) throws(Problem) {
        var fields = FieldReader(object)
        let kind = CallKind(name: fields.optionalString("kind") ?? CallKind.peer.name)
        if kind == nil { fields.refuse("kind", .notAllowedValue("must be 'peer' or 'link'")) }
        if let problem = fields.problem { throw problem }
        self.kind = kind ?? .peer
    }
}

/// `POST /v1/calls/{id}/ring`
package struct RingRequest: Sendable, Hashable {
    package static let notMembers = FieldError(
        field: "user_ids", .invalidReference("must be members of the call's channel"))

    package let users: [UserID]

    package init(_ object: JSONObject) throws(Problem) {
        guard let items = object["user_ids"]?.asArray, (1...CallRecord.seatsMax).contains(items.count) else {
            throw Problem([FieldError(field: "user_ids", .invalidList(1...CallRecord.seatsMax, "user ids"))])
        }
        self.users = items.compactMap { $0.asString.flatMap { UserID($0) } }
        guard self.users.count == items.count else { throw Problem([Self.notMembers]) }
    }
}

extension FieldReader {
    mutating func meetingURL(_ field: String) -> WorkspaceOption.Value? {
        guard let value = self.object[field] else { return nil }
        guard value != .null else { return .text(nil) }
        guard let text = self.string(field) else { return nil }
        guard text.utf8.count <= CallPolicy.meetingURLBytesMax else {
            self.refuse(field, .tooLong(max: CallPolicy.meetingURLBytesMax, .bytes))
            return nil
        }
        let url = CallPolicy.url(from: text, room: "room")
        guard let parts = URLParts(url), parts.scheme == "https",
            WebAddress.isOrigin("https://" + parts.authority.text),
            url.utf8.allSatisfy({ (0x21...0x7E).contains($0) && !#"{}<>"\"#.utf8.contains($0) })
        else {
            self.refuse(field, .invalidFormat("must be an https URL, such as https://meet.example/{room}"))
            return nil
        }
        return .text(text)
    }
}

extension CallPolicy {
    package static func url(from template: String, room: String) -> String { template.replacing("{room}", with: room) }
}
