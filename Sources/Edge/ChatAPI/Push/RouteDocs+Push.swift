import ChatMachine
import ChatModel
import ClientProtocol
import RouteKit

extension RouteDoc {
    static let getPushKey = RouteDoc(
        "getPushKey", .own, "Get the VAPID key that Web Push subscriptions are made with.",
        answers: [
            .ok(.object([.init("vapid_public_key", .described(.text, "The uncompressed P-256 point in base64url."))]))
        ])

    static let listDevices = RouteDoc(
        "listDevices", .own, "List your push devices.", [.consistency], answers: [.ok(.list(.device))])

    static let registerDevice = RouteDoc(
        "registerDevice", .own, "Register a push device for this session. A known endpoint or token keeps its device.",
        body: .json(
            .anyOf([
                .object([
                    .init("platform", .choice([PushPlatform.webPush.name])), .init("subscription", Self.subscription),
                    .optional("app_url", Self.appURL),
                ]),
                .object([
                    .init("platform", .choice([PushPlatform.apns.name])),
                    .init("token", .text(pattern: "^[A-Za-z0-9_-]{1,\(PushAddress.targetBytesMax)}$")),
                ]),
                .object([
                    .init("platform", .choice([PushPlatform.fcm.name])),
                    .init("token", .text(pattern: "^[A-Za-z0-9_:.+/=-]{1,\(PushAddress.targetBytesMax)}$")),
                ]),
            ])),
        answers: [.created(.ref(.device))], refusals: [.quota, .unsupportedVersion],
        details: .init(quota: "You can have at most \(CountLimits.devicesPerUser) push devices. Remove one first."),
        description: """
            Register at each start of the app. The device moves to the current session, and gets the \
            notifications that arrive from then on until that session ends. An endpoint or token belongs to one \
            person, so registering it removes anyone else's device with it.

            Invalid keys get 422, and so does an endpoint that webhooks may not reach either. A platform for \
            which the server has no credentials is accepted, and the device's `last_error` says so.

            `app_url` has no credentials, and its origin must be one that may open a WebSocket. Registering \
            again replaces or clears it.
            """)

    static let removeDevice = RouteDoc(
        "removeDevice", .own, "Remove a push device.", [Self.device], answers: [.noContent],
        details: .init(subject: "device"))

    static let testDevice = RouteDoc(
        "testDevice", .own, "Send a test notification to a push device.", [Self.device],
        answers: [
            .ok(
                .object([
                    .init("ok", .described(.bool, "Whether the push service accepted the notification.")),
                    .init("error", .nullable(.text)),
                ]))
        ],
        details: .init(subject: "device"),
        description: "The payload has the type `test`. You can send 30 a minute.")

    static let replyToPush = RouteDoc(
        "replyToPush", .own, "Reply to a pushed message with the push's ticket, and mark its notification as read.",
        body: .json([
            Self.ticket, .init("text", TextRule.postedText.schema),
            .init("client_id", .described(TextRule.idempotencyKey.schema, "The same in each retry.")),
        ]),
        answers: [.accepted(.ref(.message))],
        refusals: Self.ticketRefusals + Self.replyRefusals,
        details: .init(subject: "channel or thread", forbidden: "You must be a member of the channel to post in it."),
        description: """
            It posts in the message's thread, or else in its channel. The person's current rights, rate limit \
            and required second factor apply.

            A ticket lasts 24 hours, and ends with its session and its device. It posts one message: retry with \
            the same `client_id`, here or at `POST /v1/messages`. Another `client_id` gets 409 `conflict`.
            """)

    static let readPush = RouteDoc(
        "readPush", .own, "Mark a notification as read with its push's ticket.", body: .json([Self.ticket]),
        answers: [.noContent], refusals: Self.ticketRefusals)

    private static let ticket = Schema.Field("ticket", .described(.text, "From the push's payload."))

    private static let ticketRefusals: [ProblemCode] = [
        .invalidToken, .sessionEnded, .secondFactorRequired, .rateLimited, .notReady, .unavailable, .overloaded,
        .outcomeUnknown, .diskFull,
    ]

    private static let replyRefusals: [ProblemCode] = [
        .conflict, .idempotencyKeyReused, .notFound, .forbidden, .quota, .channelArchived, .postingRestricted,
    ]

    private static let appURL = Schema.described(
        .text(1...PushDevice.appURLBytesMax), "The web client's address without a fragment, for declarative payloads.")

    private static let device = Parameter.path("id", .id(DeviceID.self), "The device.")

    private static let subscription = Schema.object([
        .init("endpoint", .text(1...PushAddress.targetBytesMax)),
        .init(
            "keys",
            .object([
                .init("p256dh", .described(.text, "An uncompressed P-256 point in base64url.")),
                .init("auth", .described(.text, "16 bytes in base64url.")),
            ])),
    ])
}
