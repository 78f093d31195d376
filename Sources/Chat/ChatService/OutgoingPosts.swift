import ClusterModel

/// Sends the requests of outgoing webhooks.
///
/// Whoever implements it decides where a post may go, and signs it.
package protocol OutgoingPosts: Sendable {
    /// A task that prefers this executor sends without a change of threads.
    var executor: (any TaskExecutor)? { get }

    /// Never throws: whatever fails is an outcome, and stands in the delivery log.
    func send(_ post: OutgoingPost) async -> PostOutcome

    /// Why nothing can be posted to this address, in words that follow its name; nil where it may be possible.
    func complaint(about url: String) -> String?
}

package struct OutgoingPost: Sendable {
    /// The same for every repetition: the receiver's idempotency key.
    package let id: String
    package let url: String
    /// `whsec_…`, the newest first. During a rotation the post carries a signature by each.
    package let secrets: [String]
    /// JSON.
    package let body: [UInt8]
    /// So much of the answer is kept.
    package let answerBytesMax: Int

    package init(
        id: String, url: String, secrets: [String], body: [UInt8], answerBytesMax: Int = Self.excerptBytesMax
    ) {
        self.id = id
        self.url = url
        self.secrets = secrets
        self.body = body
        self.answerBytesMax = answerBytesMax
    }

    /// For a person who looks for the cause of a failure.
    package static let excerptBytesMax = 1_024
    /// For an answer that becomes a message: the longest text, with every character escaped.
    package static let messageBytesMax = 128 << 10
}

package struct PostOutcome: Hashable, Sendable {
    /// nil when there was no answer.
    package let status: UInt16?
    /// Why there was no answer, in a sentence for the hook's owner.
    package let failure: String?
    package let milliseconds: UInt32
    /// The first bytes of the answer.
    package let answer: [UInt8]
    /// False if the connection ended before the response body did.
    package let isAnswerComplete: Bool
    /// What the receiver asked for with `Retry-After`.
    package let retryAfterSeconds: UInt32?

    package init(
        status: UInt16?, failure: String? = nil, milliseconds: UInt32, answer: [UInt8] = [],
        isAnswerComplete: Bool = true, retryAfterSeconds: UInt32? = nil
    ) {
        self.status = status
        self.failure = failure
        self.milliseconds = milliseconds
        self.answer = answer
        self.isAnswerComplete = isAnswerComplete
        self.retryAfterSeconds = retryAfterSeconds
    }

    /// Redirects are not followed, so that 3xx is a failure.
    package var isSuccess: Bool { self.status.map { 200..<300 ~= $0 } ?? false }
}
