import ChatModel
import ClientProtocol
import ClusterModel

/// One value of the workspace that people can change. Each is "no" until it is first set.
enum Register: Hashable {
    /// The account, bot, channel, conversation, group or message with this unique word. It is "twice" for a second one.
    case created(String)
    case scheduled(String)
    case role(UserID)
    case deactivated(UserID)
    case erased(UserID)
    case ended(SessionID)
    case name(ChannelID)
    case topic(ChannelID)
    case archived(ChannelID)
    case member(ChannelID, UserID)
    case text(MessageID)
    case reaction(MessageID, UserID)
    case groupMember(UserGroupID, UserID)
}

/// A register with a value.
struct Fact: Hashable, CustomStringConvertible {
    let register: Register
    let value: String

    init(_ register: Register, _ value: String) {
        self.register = register
        self.value = value
    }

    init(_ register: Register, _ isSet: Bool = true) { self.init(register, isSet ? "yes" : "no") }

    var description: String { "\(self.register) = \(self.value)" }
}

/// One thing that a person wants, with every request that was sent for it.
struct Operation: CustomStringConvertible {
    struct Attempt: CustomStringConvertible {
        enum Outcome: Hashable {
            case acknowledged
            /// An error other than `outcome_unknown`.
            case failed(ProblemCode)
            /// Also for a request that is still open or has timed out.
            case unknown
        }

        let node: Int
        let began: VirtualTime
        var ended: VirtualTime?
        var outcome: Outcome = .unknown
        /// The node had had a second to hear of whatever the directory decided before this time.
        var informedThrough: VirtualTime = .zero

        /// The last moment at which it can take effect. It is nil after an error, which applies nothing.
        var effectDeadline: VirtualTime? {
            switch self.outcome {
            case .acknowledged: self.ended
            case .failed: nil
            case .unknown: VirtualTime(microseconds: .max)
            }
        }

        var description: String {
            let outcome: String = if case .failed(let code) = self.outcome { code.rawValue } else { "\(self.outcome)" }
            return "n\(self.node) \(self.began) to \(self.ended?.description ?? "now") \(outcome)"
        }
    }

    /// Unique. It is the idempotency key, and the text or name of what the operation writes.
    let word: String
    let summary: String
    /// What it sets. Each attempt may do so once.
    var writes: [Fact] = []
    /// What it may cause at any later time.
    var consequences: [Fact] = []
    /// What the shard must find for it to succeed.
    var needs: [Fact] = []
    /// What the node's copy of the directory must find for its token to be accepted.
    var credentials: [Fact] = []
    /// The name that it wants.
    var name: String?
    var invite: InviteID?
    /// Whose messages it deletes.
    var redacts: UserID?
    var attempts: [Attempt] = []

    var began: VirtualTime { self.attempts.first?.began ?? .zero }
    var acknowledgement: Attempt? { self.attempts.first { $0.outcome == .acknowledged } }

    var description: String {
        "\(self.word) \(self.summary) [\(self.attempts.map(\.description).joined(separator: "; "))]"
    }
}
