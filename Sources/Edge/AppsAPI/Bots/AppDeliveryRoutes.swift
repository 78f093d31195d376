import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import Identity
import JSON
import RouteKit
import SlackApps
import UseCases

/// An app's delivery log. It has no payloads or responses: its readers need not be in the app's channels.
struct AppDeliveryRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.get, "/v1/bots/:id/app/deliveries", .bearer(.account), doc: .listAppDeliveries) {
                try await self.listAppDeliveries($0)
            }
        ]
    }

    private func listAppDeliveries(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        let bot = try await self.actions.existingApp(of: try call.pathID(), for: actor).bot
        let page = ListPage(
            name: "app deliveries \(bot) \(call.query["state"] ?? "")", reader: actor.user,
            cursors: SignedCursors(try self.actions.secrets()))
        let before = try page.position(call.query["cursor"]) { Int64($0).map { Timestamp(milliseconds: $0) } }
        let (rows, next) = try await self.actions.deliveries(
            of: bot, before: before, state: try call.deliveryState(), limit: try call.limit())
        return .json { writer in
            page.write(rows, next: next.map { "\($0.milliseconds)" }, to: &writer) { writer, row in
                writer.beginObject()
                writer.field("id", row.id)
                writer.field("type", row.type)
                writer.field("name", row.name)
                writer.field("channel_id", row.channel?.description)
                writer.field("at", row.at)
                writer.field("state", row.state.name)
                writer.field("next_attempt_at", row.next)
                writer.attempts(row.attempts)
                writer.endObject()
            }
        }
    }
}

extension RouteDoc {
    private static let appDeliveryFields: [Schema.Field] = [
        .init("id", .described(.text, "An event's `event_id`. It is the same for every attempt.")),
        .init(
            "type",
            .described(
                .text,
                "The event's type, `slash_commands` or `interactive` for one that failed, or `skipped` for events that "
                    + "were not sent.")),
        .init(
            "name",
            .described(
                .nullable(.text),
                "The command that failed, or the interaction's type with its `action_id` or `callback_id`.")),
        .init("channel_id", .nullable(.id(ChannelID.self))), .init("at", .time),
        .init("state", .choice { (state: HookDelivery.State) in state.name }),
        .init("next_attempt_at", .nullable(.time)), .init("attempts", deliveryAttempts),
    ]

    fileprivate static let listAppDeliveries = RouteDoc(
        "listAppDeliveries", .bots, "List an app's deliveries, newest first. The last 1,000 per shard are kept.",
        [
            .path("id", .id(UserID.self), "The bot."),
            .query("state", .choice { (state: HookDelivery.State) in state.name }, "Only deliveries in this state."),
            .limit, .cursor,
        ],
        answers: [
            .ok(.object([.init("items", .array(.object(appDeliveryFields))), .init("next_cursor", .nullable(.text))]))
        ], refusals: [.forbidden, .unsupportedVersion],
        details: .init(subject: "bot"))
}
