import ChatModel
import ClusterModel

extension WorkspaceSetting {
    package var requestField: Schema.Field {
        guard case .icon = self.kind else { return .optional(self.name, self.schema) }
        return .optional(self.name, .described(self.schema, "An image that you uploaded with `purpose: \"emoji\"`."))
    }

    var responseFields: [Schema.Field] {
        let field = Schema.Field(self.name, self.schema)
        guard case .icon = self.kind else { return [field] }
        return [field, .init("icon_url", .nullable(.text(pattern: "^/media/")))]
    }

    private var schema: Schema {
        switch self.kind {
        case .flag: .bool
        case .choice(_, let allowed): .choice(allowed.map(\.name))
        case .number(let range): Self.number(in: range)
        case .sessionAge: Self.number(in: SessionLimits.seconds)
        case .channels:
            .described(
                .array(.id(ChannelID.self), count: 0...Self.channelsMax),
                "The public channels that new members join, each listed once. Guests and bots do not join them.")
        case .icon: .nullable(.id(FileID.self))
        case .meetingURL:
            .described(
                .nullable(.text(bytesMax: CallPolicy.meetingURLBytesMax)),
                "An `https` URL. Each `link` call replaces `{room}` in it with a random name.")
        }
    }

    private static func number(in range: ClosedRange<UInt32>) -> Schema {
        .nullable(.integer(Int64(range.lowerBound)...Int64(range.upperBound)))
    }
}
