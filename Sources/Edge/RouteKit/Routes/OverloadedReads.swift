/// Whether an overloaded shard refuses the reads of the current task at once, or lets them wait for room.
package enum OverloadedReads {
    /// True while the task works for a connection. The node's own work waits.
    @TaskLocal package static var areRefused: Bool = false

    /// For writes whose senders seldom retry, such as webhooks and Slack's SDKs. A refused read would lose their message.
    package static func waiting<Value>(if waits: Bool = true, _ body: () async throws -> Value) async throws -> Value {
        try await Self.$areRefused.withValue(Self.areRefused && !waits) { try await body() }
    }
}
