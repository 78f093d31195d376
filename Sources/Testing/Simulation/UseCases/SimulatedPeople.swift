import ChatModel
import ClientProtocol
import ClusterModel
import Identity
import Replication
import Routing
import UseCases

/// The clients of the use cases. They retry as the API's manual says, sometimes give up, and record every attempt.
final class SimulatedPeople {
    final class Person {
        let id: UserID
        let username: String
        /// They go on using it after its session has ended.
        var grant: SessionGrant
        /// One sign-in or refresh at a time, as in a real client.
        var isRenewing: Bool = false

        init(_ grant: SessionGrant) {
            self.id = grant.user.id
            self.username = grant.user.username
            self.grant = grant
        }
    }

    private static let timeout = VirtualTime.seconds(7)

    unowned let world: NodeWorld
    let workspace: ObservedWorkspace
    /// Those whose sign-up was acknowledged. The first is the administrator, whom nobody changes.
    var people: [Person] = []
    var bots: [BotRecord] = []
    var unusedInvites: [InviteID] = []
    /// For scripts: the node that gets the first attempt of every operation.
    var entryNode: SimulatedNode?
    private(set) var operations: [Operation] = []
    /// Indices into `operations`.
    private(set) var open: Set<Int> = []
    private var words: Int = 0
    private var contact: DirectoryContact

    init(_ world: NodeWorld) {
        self.world = world
        self.workspace = ObservedWorkspace(world)
        self.contact = DirectoryContact(nodes: world.nodes.count)
        // `UseCaseOracle` judges the events instead.
        world.oracle.clients = []
        world.every(DirectoryContact.interval) { world in world.people?.contact.sample(world) }
    }

    func nextWord() -> String {
        self.words += 1
        return "w\(self.words)"
    }

    // MARK: Sending

    /// Sends `request` until it is acknowledged or refused, or the client gives up.
    ///
    /// - Parameter completion: gets nil without an acknowledgement.
    func perform<Response: Sendable>(
        _ operation: Operation, mayGiveUp: Bool = true,
        _ request: @escaping @Sendable (SimulatedFrontEnd, _ isRetry: Bool) async throws -> Response,
        completion: @escaping (Response?) -> Void = { _ in }
    ) {
        let index: Int = self.operations.count
        self.operations.append(operation)
        self.open.insert(index)
        self.world.requests += 1
        let retries: Bool = !mayGiveUp || !self.world.isFaulty || self.world.chance.percent(85)
        self.attempt(index, at: self.entryNode, retries: retries, request) { [unowned self] response in
            self.open.remove(index)
            completion(response)
        }
    }

    private func attempt<Response: Sendable>(
        _ index: Int, at wanted: SimulatedNode?, retries: Bool,
        _ request: @escaping @Sendable (SimulatedFrontEnd, Bool) async throws -> Response,
        _ completion: @escaping (Response?) -> Void
    ) {
        let retry: () -> Void = { [unowned self] in
            self.world.scheduler.schedule(after: self.world.chance.milliseconds(50...600)) { [unowned self] in
                self.attempt(index, at: nil, retries: retries, request, completion)
            }
        }
        guard let node = wanted ?? self.world.anyRunningNode(), let frontEnd = node.frontEnd else { return retry() }
        let number: Int = self.operations[index].attempts.count
        self.operations[index].attempts.append(
            Operation.Attempt(
                node: node.number, began: self.world.scheduler.now, informedThrough: self.contact.informedThrough(node))
        )
        self.world.say(node, "is asked", "\(self.operations[index])")
        let end: (Result<Response, Problem>) -> Void = { [unowned self] result in
            // After its timeout the client has closed the connection.
            guard self.operations[index].attempts[number].ended == nil else { return }
            self.record(result, ofAttempt: number, index, at: node)
            switch result {
            case .success(let response): completion(response)
            case .failure(let problem): if retries, problem.code.status > 500 { retry() } else { completion(nil) }
            }
        }
        frontEnd.serve({ try await request($0, number > 0) }, completion: end)
        self.world.scheduler.schedule(after: Self.timeout) { end(.failure(Problem(ProblemCode.outcomeUnknown))) }
    }

    private func record<Response>(
        _ result: Result<Response, Problem>, ofAttempt number: Int, _ index: Int, at node: SimulatedNode
    ) {
        let outcome: Operation.Attempt.Outcome =
            switch result {
            case .success: .acknowledged
            case .failure(let problem): problem.code == .outcomeUnknown ? .unknown : .failed(problem.code)
            }
        self.operations[index].attempts[number].outcome = outcome
        self.operations[index].attempts[number].ended = self.world.scheduler.now
        self.world.oracle.trace.mix(Array("\(index) \(self.operations[index].attempts[number])".utf8))
        self.world.say(node, "responds", "\(self.operations[index])")
    }

    // MARK: Judging

    private var oracle: UseCaseOracle { UseCaseOracle(operations: self.operations, history: self.workspace.history) }

    /// After the faults have ended, repeating a request must lead to a result.
    var unrest: String? { self.open.min().map { "no result for \(self.operations[$0])" } }

    /// For a cluster whose logs are at rest.
    var unsettledState: String? {
        let names: [String] = self.operations.compactMap(\.name)
        return self.workspace.wrongCopy(names: names)
            ?? self.oracle.unfinishedWork { user in self.workspace.remnants(of: user).map { "\($0)" } }
    }

    func judge() {
        if let violation = self.oracle.violation { self.world.oracle.fail(violation) }
    }

    var counts: [(name: String, count: Int)] {
        let attempts: [Operation.Attempt] = self.operations.flatMap(\.attempts)
        return [
            ("operations", self.operations.count), ("attempts", attempts.count),
            ("succeeded", attempts.count { $0.outcome == .acknowledged }),
            ("unknown outcomes", attempts.count { $0.outcome == .unknown }), ("people", self.people.count),
        ]
    }
}
