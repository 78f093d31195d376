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
import UseCases

/// What a person was told of.
struct NotificationRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.get, "/v1/notifications", .bearer(.read), doc: .listNotifications) {
                try await self.listNotifications($0)
            },
            RestRoute(
                .put, "/v1/notifications/read", .bearer(.write), traits: .respondsWithStoredData,
                doc: .readNotifications
            ) { call in
                let request = try ReadNotificationsRequest(try await call.object())
                let actor = try call.actor
                let command = ReadNotifications(actor.user, request.numbers, through: request.through)
                let left = try await self.actions.performRepeatedly(command)
                let unread = left == 0 ? 0 : try await self.actions.unreadCount(of: actor)
                return .json(.ok, JSONWriter.object { $0.field("unread", unread) })
            },
        ]
    }

    /// Newest first; `unread` counts those of every kind.
    private func listNotifications(_ call: RestCall) async throws -> RestAnswer {
        let actor = try call.actor
        var kind: NotificationKind?
        if let name = call.query["type"] {
            kind = NotificationKind(name: name)
            // A node of the previous release could not read the newest kind in a query.
            if kind == .provisioningStopped, !self.actions.hasFifthVersion { kind = nil }
            if kind == nil {
                throw Problem([FieldError(field: "type", .notAllowedValue("is not a notification type"))])
            }
        }
        let unreadOnly = try call.flag("unread")
        let limit = try call.limit()
        let page = ListPage(
            name: "notifications \(kind?.name ?? "") \(unreadOnly)", reader: actor.user,
            cursors: SignedCursors(try self.actions.secrets()))
        let before = try page.position(call.query["cursor"]) { UInt64($0) }
        let (views, unread) = try await self.actions.inbox(
            of: actor, .init(kind: kind, unreadOnly: unreadOnly, before: before, limit: limit), call.consistency)
        let next = views.count == Int(limit) ? views.last.map { "\($0.record.number)" } : nil
        let found = try await self.actions.availableMessages(
            views.compactMap(\.record.message).filter { $0.seq > 0 }, viewer: actor, call.consistency)
        let messages = found.available
        return await .json(texts: messages.values.textBytes) { writer in
            writer.beginObject()
            writer.key("items")
            writer.beginArray()
            for view in views {
                writer.notification(
                    view, about: view.record.message.flatMap { messages[$0] }, reader: actor.user,
                    isBot: self.actions.chat.isBot)
            }
            writer.endArray()
            writer.field(
                "next_cursor", next.map { page.cursors.cursor(at: $0, list: page.name, reader: page.reader) })
            writer.field("unread", unread)
            writer.unavailableChannels(found.unavailable)
            writer.endObject()
        }
    }
}
