import ChatModel
import ClientProtocol

// The parameters that the searches for messages and for files share.

extension RestCall {
    package var searchZone: SearchZone? { self.query["time_zone"].flatMap { SearchZone(named: $0) } }

    /// The text, and what other parameters say beside it.
    package func searchFilters(with text: SearchText) throws(Problem) -> SearchText {
        var text = text
        func refuse(_ field: String, _ violation: Violation) -> Problem {
            Problem([FieldError(field: field, violation)])
        }
        if let sort = self.query["sort"], SearchOrder(name: sort) == nil {
            throw refuse("sort", .notAllowedValue("must be 'newest' or 'relevance'"))
        }
        if let channel = self.query["channel_id"] {
            guard text.channel == nil else { throw refuse("channel_id", .conflictsWith("'in:'")) }
            text.channel = channel
        }
        if let from = self.query["from"] {
            guard text.from == nil else { throw refuse("from", .conflictsWith("'from:'")) }
            text.from = from
        }
        for name in self.query["has"]?.split(separator: ",") ?? [] {
            guard let feature = SearchText.feature(String(name)) else {
                throw refuse("has", .notAllowedValue("must be link, file, pin or reaction"))
            }
            text.features |= feature
        }
        if let before = self.query["before"] {
            guard let time = SearchTime(before) else {
                throw refuse("before", .invalidFormat("must be a date or an RFC 3339 timestamp"))
            }
            text.before.append(time)
        }
        if let after = self.query["after"] {
            guard let time = SearchTime(after) else {
                throw refuse("after", .invalidFormat("must be a date or an RFC 3339 timestamp"))
            }
            text.after.append(time)
        }
        if let zone = self.query["time_zone"], SearchZone(named: zone) == nil {
            throw refuse("time_zone", .invalidTimeZone)
        }
        return text
    }
}

extension RouteDoc {
    /// As `SearchText.feature` has them; commas may be too many.
    private static let features: Schema = {
        let feature = "(link|file|pin|reaction)"
        return .text(pattern: "^,*(\(feature)(,+\(feature))*,*)?$")
    }()

    package static let searched: [Parameter] = [
        .query(
            "q", .text(bytesMax: SearchText.bytesMax),
            "Search terms and operators. Required unless another filter is given."),
        .query("channel_id", .text, "Only messages in this channel: an id or a name."),
        .query("from", .text, "Only messages from this user: an id, a username or `me`."),
        .query("has", Self.features, "A comma-separated list of `link`, `file`, `pin` and `reaction`."),
        .query("before", .dayOrTime, "Only messages before this date or time."),
        .query("after", .dayOrTime, "Only messages after this date or time."),
        .query(
            "time_zone", .choice(QuietHours.zoneNames),
            "The time zone for dates, such as `Europe/Berlin`. Default: the zone of your quiet hours, or else UTC."),
        .query(
            "sort", .choice { (order: SearchOrder) in order.name },
            "Sort by time or by relevance. Default: `newest`."),
    ]
}
