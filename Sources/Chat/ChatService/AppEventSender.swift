import ChatModel
import ClusterModel

/// Translates stored events for apps and sends them. The scheduler of outgoing webhooks decides when.
package protocol AppEventSender: Sendable {
    /// Whether the app may want the event. Called on the replication loop, so it must be cheap.
    func wants(_ event: AppEvent) -> Bool

    /// Makes one attempt.
    ///
    /// - Parameter earlier: the attempts so far, with the last one's `receipt` as `answer`; nil for the first.
    /// - Returns: nil if there was nothing to send.
    func send(_ event: AppEvent, after earlier: HookDelivery?, chat: any ChatService) async -> AppEventOutcome?
}

/// A stored event, with what its shard knows about it.
package struct AppEvent: Sendable {
    package let app: BotApp
    package let event: DurableEvent
    package let channelType: ChannelType
    package let channelName: String
    /// What a `channelUpdated` changed.
    package let update: ChannelUpdate?
    /// The thread's root, or the message that got a reaction. It has no content.
    package let subject: MessageView?

    package init(
        app: BotApp, event: DurableEvent, channelType: ChannelType, channelName: String, update: ChannelUpdate?,
        subject: MessageView?
    ) {
        self.app = app
        self.event = event
        self.channelType = channelType
        self.channelName = channelName
        self.update = update
        self.subject = subject
    }
}

package struct AppEventOutcome: Sendable {
    /// From best to worst.
    package enum Verdict: Sendable, Comparable {
        case delivered
        /// The app is running, but did not accept this event.
        case declined
        /// The app may or may not have the event.
        case unanswered
        case unreachable
    }

    package let verdict: Verdict
    package let outcome: PostOutcome
    /// Stored with the attempt. One stored event can become several requests, and this says which are done.
    package let receipt: String

    package init(_ verdict: Verdict, _ outcome: PostOutcome, receipt: String) {
        self.verdict = verdict
        self.outcome = outcome
        self.receipt = receipt
    }
}

extension AppSettings {
    /// Such an app talks only in threads.
    package var isAssistant: Bool { self.events.contains("assistant_thread_started") }
}
