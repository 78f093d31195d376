import ChatModel
import ClusterModel

extension Component {
    static let callSchema = Schema.object([
        .init("id", .described(.messageID, "The id of the call's message.")),
        .init("channel_id", .id(ChannelID.self)),
        .init(
            "kind",
            .described(
                .choice { (kind: CallKind) in kind.name },
                """
                How people meet.

                - `peer`: WebRTC between up to eight seats. A channel has one at a time. It ends with its \
                last seat, or after 60 seconds if nobody joins.
                - `link`: A link to the service in `meeting_url`, without seats. It ends after 12 hours, or \
                when it is the oldest of more than 20 calls in its channel.
                """)),
        .init("started_by", .id(UserID.self)),
        .init("started_at", .time),
        .init("ended_at", .nullable(.time)),
        .init(
            "seats",
            .array(
                .object([.init("seat", .count), .init("user_id", .id(UserID.self))]), count: 0...CallRecord.seatsMax)),
        .init("url", .nullable(.described(.text, "Of a running `link` call, for the people in its channel."))),
        .sometimes(
            "declined_by",
            .described(.array(.id(UserID.self)), "Who has declined a `peer` call in a direct or group conversation.")),
    ])
}
