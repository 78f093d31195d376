import ChatModel
import ClusterModel
import JSON
import SlackFormat

/// Slack identifies a message by its time in microseconds, so messages of the same millisecond are counted up.
struct SlackClock {
    private var last = Int64.min

    mutating func next(at milliseconds: Int64?) -> Int64 {
        self.last = max((milliseconds ?? 0) * 1_000, self.last + 1)
        return self.last
    }

    static func text(_ microseconds: Int64) -> JSONValue {
        .string("\(microseconds / 1_000_000).\(String(1_000_000 + microseconds % 1_000_000).dropFirst())")
    }

    /// The day in UTC, as in `2024-02-29`.
    static func day(_ microseconds: Int64) -> String {
        var bytes: [UInt8] = []
        CalendarTime(Timestamp(milliseconds: microseconds / 1_000)).append(to: &bytes)
        return String(decoding: bytes.prefix(10), as: UTF8.self)
    }
}

/// The threads of one channel. A root lists its replies in Slack's format, so they are collected in a first pass.
struct SlackThreads {
    struct Thread {
        let time: Int64
        var replies: [(author: String?, time: Int64)] = []
    }

    /// By the root's seq.
    private var threads: [UInt64: Thread] = [:]
    private var clock = SlackClock()

    mutating func add(_ message: JSONObject) {
        let time = self.clock.next(at: message.time("created_at"))
        if let root = MessageID(message.text("thread_id")) {
            guard message.time("deleted_at") == nil, let start = self.threads[root.seq]?.time else { return }
            self.add(reply: message, at: time, to: root.seq, startedAt: start)
        } else if message["reply_count"]?.asInteger ?? 0 > 0, let id = MessageID(message.text("id")) {
            self.threads[id.seq] = Thread(time: time)
        }
    }

    mutating func add(reply: JSONObject, at time: Int64, to root: UInt64, startedAt start: Int64) {
        let author = SlackRecord.sender(of: reply) == nil ? SlackID.form(of: reply.text("user_id")) : nil
        self.threads[root, default: Thread(time: start)].replies.append((author, time))
    }

    /// nil if the message has no replies in the export, or is not in it.
    func thread(of root: String) -> Thread? {
        MessageID(root).flatMap { self.threads[$0.seq] }.flatMap { $0.replies.isEmpty ? nil : $0 }
    }
}
