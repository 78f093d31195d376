import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import JSON
import RouteKit
import UseCases

/// How far a person has read.
struct ReadRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(
                .put, "/v1/channels/:id/read", .bearer(.write), traits: .respondsWithStoredData, doc: .readChannel
            ) { call in
                let channel: ChannelID = try call.pathID()
                let request = try ReadRequest(try await call.object())
                let command = ReadChannel(channel, seq: request.seq, by: try call.actor)
                let state = try await self.actions.read(command)
                return .json { $0.readState(state) }
            },
            RestRoute(
                .put, "/v1/channels/:id/unread", .bearer(.write), traits: .respondsWithStoredData,
                doc: .markChannelUnread
            ) { call in
                let channel: ChannelID = try call.pathID()
                let seq = try Self.firstUnread(in: try await call.object())
                let state = try await self.actions.markUnread(channel, from: seq, by: try call.actor)
                return .json { $0.readState(state) }
            },
            RestRoute(
                .put, "/v1/threads/:id/unread", .bearer(.write), traits: .respondsWithStoredData, doc: .markThreadUnread
            ) { call in
                let message = try call.pathMessageID()
                let seq = try Self.firstUnread(in: try await call.object())
                let command = MarkThreadUnread(message, from: seq, by: try call.actor)
                let state = try await self.actions.performRepeatedly(command).state
                return .json(.ok, JSONWriter.object { $0.threadFields(state) })
            },
        ]
    }

    private static func firstUnread(in body: JSONObject) throws(Problem) -> UInt64 {
        var fields = FieldReader(body)
        let seq = fields.requiredInteger("seq", in: 1...Int64.max)
        if let problem = fields.problem { throw problem }
        return UInt64(clamping: seq ?? 1)
    }
}
