import ClusterModel

/// An outgoing webhook: an address that the events of channels are posted to.
package struct OutgoingHook: Hashable, Sendable {
    package let id: HookID
    package var name: String
    package var url: String
    package var events: EventKinds
    /// Sorted; nil for all public channels.
    package var channels: [ChannelID]?
    /// What posts are signed with: `whsec_…`.
    package var secret: String
    /// The secret before, which signs as well until then.
    package var replaced: ReplacedSecret?
    /// Why nothing is posted; nil while it is.
    package var pause: String?
    /// Seconds between one attempt and the next: one fewer than there are attempts.
    package var retrySeconds: [UInt32]
    /// Whether the text of a receiver's answer becomes a message.
    package var postsAnswers: Bool
    /// The account whose rights it reads with: the one that last set its URL.
    package var createdBy: UserID
    package let createdAt: Timestamp
    /// Counts changes, so that one made on an older form is refused.
    package var version: UInt64

    package struct ReplacedSecret: Hashable, Sendable {
        package let secret: String
        package let until: Timestamp

        package init(_ secret: String, until: Timestamp) {
            self.secret = secret
            self.until = until
        }
    }

    package init(
        id: HookID, name: String, url: String, events: EventKinds, channels: [ChannelID]?, secret: String,
        replaced: ReplacedSecret? = nil, pause: String? = nil, retrySeconds: [UInt32] = Self.usualRetrySeconds,
        postsAnswers: Bool = false, createdBy: UserID, createdAt: Timestamp, version: UInt64 = 1
    ) {
        self.id = id
        self.name = name
        self.url = url
        self.events = events
        self.channels = channels
        self.secret = secret
        self.replaced = replaced
        self.pause = pause
        self.retrySeconds = retrySeconds
        self.postsAnswers = postsAnswers
        self.createdBy = createdBy
        self.createdAt = createdAt
        self.version = version
    }

    /// What signs a post at this time, the newest first.
    package func secrets(at now: Timestamp) -> [String] {
        [self.secret] + (self.replaced.map { now < $0.until ? [$0.secret] : [] } ?? [])
    }

    package static let channelsMax = 100
    package static let pauseBytesMax = 200
    package static let usualRetrySeconds: [UInt32] = [1, 2, 4, 8]
    /// Ten attempts, as the schedule that Standard Webhooks suggests.
    package static let retriesMax = 9
    package static let retrySecondsMax: UInt32 = 86_400

    package var isWellFormed: Bool {
        self.name.fits(0...FormLimits.displayNameBytesMax) && self.url.fits(1...FormLimits.urlBytesMax)
            && !self.events.isEmpty && self.secret.fits(1...FormLimits.secretBytesMax)
            && (self.replaced?.secret.fits(1...FormLimits.secretBytesMax) ?? true)
            && (self.pause?.fits(1...Self.pauseBytesMax) ?? true) && self.retrySeconds.count <= Self.retriesMax
            && self.retrySeconds.allSatisfy { (1...Self.retrySecondsMax).contains($0) }
            && (self.channels.map { channels in
                (1...Self.channelsMax).contains(channels.count)
                    && zip(channels, channels.dropFirst()).allSatisfy { $0 < $1 }
            } ?? true)
    }
}

/// A set of kinds of events.
package struct EventKinds: OptionSet, Hashable, Sendable {
    package let rawValue: UInt32
    package init(rawValue: UInt32) { self.rawValue = rawValue }

    /// A message is one kind, plain or not.
    package init(_ kind: EventKind) {
        let kind = kind == .richMessageCreated ? .messageCreated : kind
        self.init(rawValue: 1 << UInt32(kind.rawValue))
    }
}

/// One try to post an event.
package struct HookAttempt: Hashable, Sendable {
    package let at: Timestamp
    /// nil when there was no answer.
    package let status: UInt16?
    /// Why there was no answer.
    package let failure: String?
    package let milliseconds: UInt32

    package init(at: Timestamp, status: UInt16?, failure: String?, milliseconds: UInt32) {
        self.at = at
        self.status = status
        self.failure = failure
        self.milliseconds = milliseconds
    }

    package static let failureBytesMax = 300
    package var isSuccess: Bool { self.status.map { 200..<300 ~= $0 } ?? false }
}

/// What became of one event for one webhook so far.
package struct HookDelivery: Hashable, Sendable {
    /// The event: its channel and number.
    package let event: MessageID
    package let kind: EventKind
    package var attempts: [HookAttempt]
    /// The first bytes of the last answer.
    package var answer: String
    /// When it is tried again; nil when it has arrived or was given up.
    package var next: Timestamp?

    package init(event: MessageID, kind: EventKind, attempts: [HookAttempt], answer: String = "", next: Timestamp?) {
        self.event = event
        self.kind = kind
        self.attempts = attempts
        self.answer = answer
        self.next = next
    }

    /// When it was first tried; of one that is new, when it is due.
    package var at: Timestamp { self.attempts.first?.at ?? self.next ?? .zero }

    package enum State: UInt16, NamedCase, Sendable, Hashable, ByteCoded {
        case delivered = 1
        case waiting = 2
        case failed = 3
        package static var wireName: StaticStringName { "HookDelivery.State" }

        package var name: String {
            switch self {
            case .delivered: "delivered"
            case .waiting: "waiting"
            case .failed: "failed"
            }
        }
    }
    package var state: State {
        if self.next != nil { return .waiting }
        return self.attempts.last?.isSuccess == true ? .delivered : .failed
    }

    package static let answerBytesMax = 512
    /// Far more than any schedule has.
    package static let attemptsMax = 100
}

/// What the leader of a channel's shard has done for one webhook and one channel.
package struct HookReport: Hashable, Sendable {
    package let hook: HookID
    package let channel: ChannelID
    /// Every event up to this one has had its first attempt, or needs none; nil where only repeats were sent.
    package let through: UInt64?
    /// Each with its last attempt alone: the log has those before.
    package let deliveries: [HookDelivery]

    package init(hook: HookID, channel: ChannelID, through: UInt64?, deliveries: [HookDelivery]) {
        self.hook = hook
        self.channel = channel
        self.through = through
        self.deliveries = deliveries
    }

    package var isWellFormed: Bool {
        self.deliveries.allSatisfy { delivery in
            delivery.event.channel == self.channel && delivery.attempts.count == 1
                && delivery.answer.fits(0...HookDelivery.answerBytesMax)
                && delivery.attempts.allSatisfy { ($0.failure ?? "").fits(0...HookAttempt.failureBytesMax) }
        }
    }
}
