import ChatModel
import ClusterModel

/// When each register changed, by the time at which the first replica applied the change.
struct WorkspaceHistory {
    struct Change {
        let fact: Fact
        let at: VirtualTime
        /// It follows from another change, as a new channel's name does, so no operation has to write it.
        let isImplied: Bool
    }

    struct Message {
        let id: MessageID
        let author: UserID
        let createdAt: VirtualTime
        var deletedAt: VirtualTime?
    }

    /// In their order.
    private(set) var changes: [Change] = []
    private var timelines: [Register: [Change]] = [:]
    var messages: [Message] = []

    func changes(of register: Register) -> [Change] { self.timelines[register] ?? [] }
    func value(of register: Register) -> String { self.timelines[register]?.last?.fact.value ?? "no" }
    func isSet(_ register: Register) -> Bool { self.value(of: register) != "no" }

    /// Whether the fact was true at some moment from `start` through `end`.
    func held(_ fact: Fact, from start: VirtualTime, through end: VirtualTime) -> Bool {
        let changes: [Change] = self.changes(of: fact.register)
        let before: String = changes.last { $0.at < start }?.fact.value ?? "no"
        return before == fact.value || changes.contains { $0.fact == fact && $0.at >= start && $0.at <= end }
    }

    mutating func observe(_ fact: Fact, at time: VirtualTime, isImplied: Bool = false) {
        guard self.value(of: fact.register) != fact.value else { return }
        let change = Change(fact: fact, at: time, isImplied: isImplied)
        self.changes.append(change)
        self.timelines[fact.register, default: []].append(change)
    }
}
