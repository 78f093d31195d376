import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import JSON
import RouteKit
import UseCases

/// Which messages of a channel `GET /v1/messages` is asked for.
struct HistorySelection: Sendable {
    private let position: HistoryPosition
    private let time: Timestamp?
    private let hidesReplies: Bool

    init(_ call: RestCall) throws(Problem) {
        let places = (try call.number("before"), try call.number("after"), try call.number("around"))
        switch places {
        case (nil, nil, nil): self.position = .newest
        case (let seq?, nil, nil): self.position = .before(seq)
        case (nil, let seq?, nil): self.position = .after(seq)
        case (nil, nil, let seq?): self.position = .around(seq)
        default: throw Problem([FieldError(field: "before", .conflictsWith("'after' and 'around'"))])
        }
        self.time = try Self.time(call.query["at"])
        if self.time != nil, self.position != .newest {
            throw Problem([FieldError(field: "at", .conflictsWith("'before', 'after' and 'around'"))])
        }
        self.hidesReplies = call.query["replies"] == nil ? false : !(try call.flag("replies"))
    }

    private static func time(_ text: String?) throws(Problem) -> Timestamp? {
        guard let text else { return nil }
        guard let time = CalendarTime(text) else {
            throw Problem([FieldError(field: "at", .invalidTimestamp)])
        }
        return time.timestamp
    }

    /// What every version answers.
    func plainQuery(_ channel: ChannelID, viewer: Principal, limit: UInt32) -> GetHistory? {
        guard self.time == nil, !self.hidesReplies else { return nil }
        return GetHistory(channel, viewer: viewer, self.position, limit: limit)
    }

    func query(_ channel: ChannelID, viewer: Principal, limit: UInt32) -> GetHistoryPage {
        GetHistoryPage(
            channel, viewer: viewer, self.position, at: self.time, hidesReplies: self.hidesReplies, limit: limit)
    }
}

extension MessageRoutes {
    func history(
        _ selection: HistorySelection, of channel: ChannelID, viewer: Principal, limit: UInt32, _ call: RestCall
    ) async throws -> (messages: [MessageView], head: UInt64) {
        if let query = selection.plainQuery(channel, viewer: viewer, limit: limit) {
            return try await self.actions.answer(query, call.consistency)
        }
        guard self.actions.chat.directory.registry.activeVersion >= .second else { throw Problem(.unsupportedVersion) }
        return try await self.actions.answer(selection.query(channel, viewer: viewer, limit: limit), call.consistency)
    }
}
