import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import HummingbirdCore
import Identity
import JSON
import Logging
import NIOCore
import UseCases

// The HTTP side of `Idempotency-Key`: a request's fingerprint, and a response as it is stored.

extension RouteDispatcher {
    /// Every request to a route passes here, unless it has a script token.
    package func carryOut(_ call: RestCall, by route: RestRoute) async throws -> RestAnswer {
        guard route.keying == .byGateway, let text = try call.idempotencyKey() else {
            return try await self.actions.asOneRequest { try await route.handler(call) }
        }
        let body = try await RestBody.collect(call.request)
        var request = call.request
        request.body = .init(buffer: body)
        let (actor, requestID) = (try call.actor, call.context.requestID)
        func key(_ body: String) -> IdempotencyKey {
            IdempotencyKey(user: actor.user, key: text, fingerprint: call.fingerprint(of: body))
        }
        // A retry means the same JSON, in any order and spelling. Data version 1 compared bytes.
        let bytes = String(buffer: body)
        let meaning = RestBody.meaning(of: body) ?? bytes
        let response: KeyedResponse<RestAnswer> = try await self.actions.respond(
            once: key(meaning), older: meaning == bytes ? nil : key(bytes), call.context.logger,
            refusing: { RestAnswer.problem(route.operation.explain($0), requestID: requestID) },
            storing: { StoredAnswer($0) },
            { isRetry in
                try await route.handler(
                    try RestCall(
                        request: request, context: call.context, actor: actor, mayRead: call.mayRead,
                        isRepetition: isRetry))
            })
        switch response {
        case .stored(let stored): return RestAnswer(stored, requestID: requestID)
        case .new(let answer): return answer
        }
    }
}

extension ChatActions {
    /// The id of what a request makes: the same for every repetition under its key.
    package func newID<ID: PrefixedID>(_ type: ID.Type = ID.self, for call: RestCall) throws -> ID {
        try self.newID(by: try call.actor.user, key: try call.idempotencyKey())
    }
}

extension RestCall {
    /// For a command that the log is to recognise in all repetitions of a request. That they ask for the same has been
    /// found when the key was claimed.
    package func commandKey() throws -> IdempotencyKey? {
        try self.idempotencyKey().map { IdempotencyKey(user: try self.actor.user, key: $0, fingerprint: 0) }
    }

    /// A hash of what the request asks for.
    fileprivate func fingerprint(of body: String) -> UInt64 {
        var fingerprint = RequestFingerprint()
        fingerprint.combine(self.request.method.rawValue)
        fingerprint.combine(self.request.uri.string)
        fingerprint.combine(body)
        return fingerprint.value
    }
}

extension StoredAnswer {
    /// nil for an answer that is too long to be kept, or the node's own fault.
    fileprivate init?(_ answer: RestAnswer) {
        guard answer.status.code < 500, answer.body.count <= FormLimits.storedBodyBytesMax else { return nil }
        self.init(status: UInt16(answer.status.code), body: answer.body)
    }
}

extension RestAnswer {
    /// - Parameter requestID: a problem names the request that it answers, which is this one.
    fileprivate init(_ stored: StoredAnswer, requestID: String) {
        let isProblem = stored.status >= 400
        self.init(
            status: .init(code: Int(stored.status)),
            contentType: stored.body.isEmpty ? nil : isProblem ? "application/problem+json" : "application/json",
            body: isProblem ? Self.problem(stored.body, requestID: requestID) : stored.body)
    }

    private static func problem(_ body: [UInt8], requestID: String) -> [UInt8] {
        // This node or another one has written it; what can not be read is given as it is.
        guard case .object(let object)? = try? JSONValue(parsing: body) else { return body }
        let members = object.members.map { member in
            member.name == "request_id" ? .init(name: member.name, value: .string(requestID)) : member
        }
        var writer = JSONWriter()
        writer.value(.object(JSONObject(members)))
        return writer.bytes
    }
}
