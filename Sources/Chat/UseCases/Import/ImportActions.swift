import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Crypto

/// The steps of an import by one administrator. Each may be repeated at any time without doubling anything.
package struct ImportActions: Sendable {
    private static let readsAtOnce = 32
    private static let pause = Duration.milliseconds(50)
    private static let pausesMax = 200

    let actions: ChatActions
    let actor: Principal

    package init(_ actions: ChatActions, by actor: Principal) throws(Problem) {
        guard actions.hasFourthVersion else { throw Problem(ProblemCode.unsupportedVersion) }
        self.actions = actions
        self.actor = actor
    }

    /// Ids follow from the export's keys. They are hashes, so no key can name something that was created otherwise.
    package static func id<ID: PrefixedID>(for key: String) -> ID {
        let digest = Array(SHA256.hash(data: Array("import \(ID.prefix)\(key)".utf8)))
        func word(_ start: Int) -> UInt64 { digest[start..<start + 8].reduce(0) { $0 << 8 | UInt64($1) } }
        return ID(high: word(0), low: word(8))
    }

    /// Waits while the shard has too many effects on their way, which slows the import to what the cluster can take.
    func perform<Step: Command>(_ command: Step) async throws -> Step.Answer {
        try await self.waiting(while: .overloaded) { try await self.actions.performRepeatedly(command) }
    }

    /// - Throws: `overloaded` if `attempt` still fails with `code` after ten seconds.
    func waiting<Answer>(while code: ProblemCode, _ attempt: () async throws -> Answer) async throws -> Answer {
        let deadline = self.actions.runtime.uptime + Self.pause * Self.pausesMax
        repeat {
            do {
                return try await attempt()
            } catch let problem as Problem where problem.code == code {
                try await self.actions.runtime.sleep(for: Self.pause)
            }
        } while self.actions.runtime.uptime < deadline
        throw Problem(.overloaded, detail: "The cluster is still busy with earlier batches. Repeat the request.")
    }

    /// The results that are not nil, in the order of `items`.
    func gather<Item: Sendable, Value: Sendable>(
        _ items: [Item], _ read: @escaping @Sendable (Item) async throws -> Value?
    ) async throws -> [Value] {
        try await withThrowingTaskGroup(of: (Int, Value?).self) { tasks in
            var values = [Value?](repeating: nil, count: items.count)
            for (place, item) in items.enumerated() {
                if place >= Self.readsAtOnce, let (done, value) = try await tasks.next() { values[done] = value }
                tasks.addTask { (place, try await read(item)) }
            }
            for try await (done, value) in tasks { values[done] = value }
            return values.compactMap(\.self)
        }
    }
}
