// The arguments and results of `WebhookActor`'s calls. A change of layout needs a new call number.

import ChatModel
import ChatService
import ClusterModel

package struct QueuesRequest: Wire, Equatable {
    let hooks: [HookID]

    init(hooks: [HookID]) { self.hooks = hooks }
    package func encode(into writer: inout ByteWriter) { writer.write(self.hooks) }
    package init(from reader: inout ByteReader) throws(WireError) { self.hooks = try reader.readArray(bytesEach: 16) }
}

package struct QueuesReply: Wire, Equatable {
    /// The shards that the node leads.
    let shards: [ShardID]
    /// In the order of the request.
    let queues: [WebhookQueue]

    init(shards: [ShardID], queues: [WebhookQueue]) {
        self.shards = shards
        self.queues = queues
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shards)
        writer.writeCount(self.queues.count)
        for queue in self.queues {
            for count in [queue.queued, queue.inFlight, queue.retrying] { writer.writeVariable(count) }
            writer.write(queue.nextRetry)
            writer.write(queue.throttle?.until)
            if let throttle = queue.throttle { writer.write(throttle.reason) }
        }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.shards = try reader.readArray(bytesEach: 1)
        var queues: [WebhookQueue] = []
        for _ in 0..<(try reader.readCount(bytesEach: 5)) {
            var queue = WebhookQueue()
            queue.queued = try reader.readVariable()
            queue.inFlight = try reader.readVariable()
            queue.retrying = try reader.readVariable()
            queue.nextRetry = try reader.readOptional()
            if let until: Timestamp = try reader.readOptional() {
                queue.throttle = WebhookQueue.Throttle(until: until, reason: try reader.read())
            }
            queues.append(queue)
        }
        self.queues = queues
    }
}

package struct PingRequest: Wire, Equatable {
    /// The whole record, because a shard's copy may lag behind a change of URL or secret.
    let hook: OutgoingHook
    /// Send only if the node leads this shard; nil to send in any case.
    let shard: ShardID?

    init(hook: OutgoingHook, shard: ShardID?) {
        self.hook = hook
        self.shard = shard
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.hook)
        writer.write(self.shard)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(hook: try reader.read(), shard: try reader.readOptional())
    }
}

package enum PingReply: Wire, Equatable {
    case sent(PostOutcome)
    /// Nothing was sent. Names the leader if the node knows it.
    case notLeader(NodeID?)

    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .sent(let outcome):
            writer.write(tag: 1)
            writer.write(outcome.status ?? 0)
            writer.write(outcome.failure)
            writer.write(outcome.milliseconds)
            writer.write(outcome.answer)
        case .notLeader(let leader):
            writer.write(tag: 2)
            writer.write(leader)
        }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.readTag() {
        case 1:
            let status = try reader.read(UInt16.self)
            self = .sent(
                PostOutcome(
                    status: status == 0 ? nil : status, failure: try reader.readOptionalText(max: 4_096),
                    milliseconds: try reader.read(), answer: try reader.readBytes(max: OutgoingPost.excerptBytesMax)))
        case 2: self = .notLeader(try reader.readOptional())
        case let kind: throw .unknownKind(UInt64(kind), of: "PingReply")
        }
    }
}

package struct RedeliveryRequest: Wire, Equatable {
    let hook: HookID
    let event: MessageID

    init(hook: HookID, event: MessageID) {
        self.hook = hook
        self.event = event
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.hook)
        writer.write(self.event)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(hook: try reader.read(), event: try reader.read())
    }
}

/// A receiver's request to get no more of a webhook's events for a while.
package struct ThrottleNotice: Wire, Equatable {
    let hook: HookID
    /// The limit ends when the webhook gets another URL.
    let url: String
    /// A duration, since the nodes' clocks may differ. Zero lifts the limit.
    let seconds: UInt32

    init(_ hook: OutgoingHook, seconds: UInt32) {
        self.hook = hook.id
        self.url = hook.url
        self.seconds = seconds
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.hook)
        writer.write(self.url)
        writer.write(self.seconds)
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.hook = try reader.read()
        self.url = try reader.read(String.self, max: FormLimits.urlBytesMax)
        self.seconds = try reader.read()
    }
}
