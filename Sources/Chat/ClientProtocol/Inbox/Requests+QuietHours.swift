import ChatModel
import ClusterModel
import JSON

// Hours in which a person's devices stay quiet.

extension QuietHours {
    /// `{from, to, time_zone?, utc_offset_minutes?, days?}`; all days unless told otherwise, 1 is Monday. The offset counts
    /// where no zone is named.
    init?(_ object: JSONObject, _ now: Timestamp, _ fields: inout FieldReader) {
        let place = "notifications.quiet_hours"
        let from = object["from"]?.asString.flatMap { MinuteOfDay($0) }
        let to = object["to"]?.asString.flatMap { MinuteOfDay($0) }
        if from == nil { fields.refuse("\(place).from", .invalidFormat("must be a time of day, such as '22:00'")) }
        if to == nil { fields.refuse("\(place).to", .invalidFormat("must be a time of day, such as '07:00'")) }
        let offset = object["utc_offset_minutes"] ?? .integer(0)
        guard let minutes = offset.asInteger.flatMap({ Int16(exactly: $0) }), Self.offsets.contains(minutes) else {
            fields.refuse(
                "\(place).utc_offset_minutes", .outOfRange(Self.offsets))
            return nil
        }
        let days = (object["days"] ?? .array((1...7).map { .integer($0) })).asArray?.map(\.asInteger)
        guard let days, days.allSatisfy({ $0.map { (1...7).contains($0) } ?? false }) else {
            fields.refuse("\(place).days", .invalidFormat("must be a list of numbers from 1 to 7"))
            return nil
        }
        var zone: NamedZone?
        switch object["time_zone"] {
        case nil, .null: break
        case let name:
            zone = name?.asString.flatMap { NamedZone($0, now: now) }
            if zone == nil {
                fields.refuse("\(place).time_zone", .invalidTimeZone)
            }
        }
        guard let from, let to else { return nil }
        self.init(
            fromMinute: from.minute, toMinute: to.minute, offsetMinutes: zone?.offsetMinutes ?? minutes,
            days: days.reduce(0) { $0 | 1 << UInt8(($1 ?? 1) - 1) }, zone: zone?.offsets)
    }
}
