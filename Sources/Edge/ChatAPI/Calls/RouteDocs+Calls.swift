import ChatMachine
import ChatModel
import ClientProtocol
import ClusterModel
import RouteKit

extension RouteDoc {
    static let startCall = RouteDoc(
        "startCall", .calls, "Start a call in a channel, or get the one that is running.", [.channel],
        body: .optional([.optional("kind", .described(.choice { (kind: CallKind) in kind.name }, "Default: `peer`."))]),
        answers: [
            .created(.ref(.call)), .ok(.ref(.call), "The channel's running `peer` call."),
            Answer(status: 204, summary: "As 200, for a token without the scope `read`.", schema: nil, contentType: ""),
        ],
        refusals: [
            .forbidden, .callsOff, .postingRestricted, .quota, .channelArchived, .conflict, .callEnded,
            .unsupportedVersion,
        ],
        details: .init(subject: "channel", forbidden: "You must be a member of the channel to start a call in it."),
        description: """
            It posts a message with a plain text and the attachment `{"type":"call"}`, whose thread is the \
            call's chat. An old message may have a forged one, so show the text if the call is not found. A \
            `link` call needs the setting `meeting_url` (409 `conflict`).

            The channel event `call.updated` follows the start, each join and leave, and the end.
            """)

    static let getCall = RouteDoc(
        "getCall", .calls, "Get a running or ended call.", [Self.call, .consistency], answers: [.ok(.ref(.call))],
        refusals: [.unsupportedVersion], details: .init(subject: "call"))

    static let listRings = RouteDoc(
        "listRings", .calls, "List the calls that ring for you now.",
        answers: [
            .ok(
                .object(
                    Component.listFields(
                        .object([
                            .init("call", .ref(.call)),
                            .init("user_id", .described(.id(UserID.self), "The caller.")),
                            .init("until", .time),
                            .init("remaining_ms", .described(.count, "The time until then, by the server's clock.")),
                        ]))))
        ],
        description: "`call.ringing` is not repeated after a reconnect, so ask here.")

    static let endCall = RouteDoc(
        "endCall", .calls, "End a call for everyone.", [Self.call], answers: [.noContent],
        refusals: [.forbidden, .unsupportedVersion],
        details: .init(subject: "call", forbidden: "Only its starter and those who manage the channel can end a call."))

    static let ringCall = RouteDoc(
        "ringCall", .calls, "Ring members of the call's channel.", [Self.call],
        body: .json([.init("user_ids", .array(.id(UserID.self), count: 1...CallRecord.seatsMax))]),
        answers: [.noContent], refusals: [.forbidden, .callsOff, .quota, .callEnded, .unsupportedVersion],
        details: .init(
            subject: "call", forbidden: "You must be in the call to ring others.",
            quota: "At most \(RingCall.rungMax) people can be rung for one call."),
        description: """
            A ring lasts 45 seconds. Direct and group conversations ring by themselves. The starter of a `link` \
            call can ring without a seat.

            Each ring creates a `call` notification, which is pushed at once. Joining or declining removes it, \
            so one that stays is a missed call. During quiet hours and `dnd` there is only the missed call. A \
            muted channel and the level `none` give neither.
            """)

    static let declineCall = RouteDoc(
        "declineCall", .calls, "Stop a call's ring on all your devices.", [Self.call], answers: [.noContent],
        refusals: [.forbidden, .unsupportedVersion], details: .init(subject: "call"),
        description: """
            Those with a seat get `call.declined`, and the call goes on. To accept a `link` call, open its `url` \
            and decline it.
            """)

    static let getCallICE = RouteDoc(
        "getCallICE", .calls, "Get the STUN and TURN servers for your seat in a call.", [Self.call],
        answers: [.ok(Self.ice)], refusals: [.forbidden, .callsOff, .callEnded, .unsupportedVersion],
        details: .seatInCall,
        description: """
            Pass `ice_servers` and `ice_transport_policy` to `RTCPeerConnection`. The credentials last an hour, \
            so fetch them again before an ICE restart. `credential` is the HMAC-SHA1 of `username` under the \
            relay's secret, in Base64.
            """)

    static let getTestICE = RouteDoc(
        "getTestICE", .administration, "Get the STUN and TURN servers without a call, to test them.",
        answers: [.ok(Self.ice)])

    private static let call = Parameter.path("id", .messageID, "The call. It has the id of its message.")

    private static let ice = Schema.object([
        .init(
            "ice_servers",
            .described(
                .array(
                    .object([
                        .init("urls", .array(.text)), .sometimes("username", .text), .sometimes("credential", .text),
                    ])), "For `RTCPeerConnection`. Empty without `--turn-url`.")),
        .init("ice_transport_policy", .choice(["all", "relay"])),
        .init("expires_at", .described(.time, "Get new credentials for a connection that starts after this time.")),
    ])
}
