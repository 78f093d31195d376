import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Logging
import Membership
import Placement
import Raft
import Replication
import Routing

/// One order of an operator, carried out by the node that it was given to. This file has what all orders share.
///
/// Every step can be repeated, so the remedy for an interrupted run is another one.
struct RecoveryRun {
    static let busyMessage = "another recovery is running; wait until it has ended"
    static let directoryWarning = """
        shard 0, the directory, has lost its majority, so its last changes may be undone: revocations, \
        deactivations, role changes and holds. Check the audit log, and repeat what is missing
        """
    private static let waitMax = Duration.seconds(120)

    let agent: RecoveryAgent
    private let request: RecoveryRequest
    private let action: RecoveryRequest.Action
    private var progress: RecoveryRequest.Progress
    private var beatAt = ContinuousClock.now
    /// Zero until the survivors have accepted this run.
    private var id: UInt64 = 0
    /// The nodes that take part, this one included. Sorted.
    var survivors: [NodeID] = []
    private(set) var surveys: [NodeID: Survey] = [:]
    /// For the audit log, which may take entries only after the run.
    private(set) var note: AuditNote?
    var hasResentAccountStatus = false

    var member: ClusterNode { self.agent.member }
    var node: NodeID { self.member.identity.node }
    var registry: NodeRegistry { self.member.router.directory.registry }
    var replicas: [ReplicaReport] { self.surveys.values.flatMap(\.replicas) }

    init(_ order: RecoveryRequest.Order, of request: RecoveryRequest, agent: RecoveryAgent) {
        self.agent = agent
        self.request = request
        self.action = order.action
        self.progress = RecoveryRequest.Progress(id: order.id)
    }

    mutating func perform() async {
        self.report()
        do {
            switch self.action {
            case .recover(let loss): try await self.recover(from: loss)
            case .forceQuorum(let shards, let acceptsOutdated):
                try await self.forceQuorum(shards, acceptsOutdated: acceptsOutdated)
            case .acceptLoss(let shards): try await self.acceptLoss(shards)
            case .giveUpHistory(let shards): try await self.giveUpHistory(shards)
            }
        } catch {
            self.progress.failure = "\(error)"
            self.member.logger.error("Forced recovery failed", metadata: ["error": "\(error)"])
        }
        if self.id != 0 { _ = await self.gather(.end, from: self.survivors) }
        self.progress.isDone = true
        self.report()
    }

    // MARK: Telling the operator

    mutating func say(_ text: String, isWarning: Bool = false) {
        self.progress.lines.append(RecoveryRequest.Progress.Line(text: text, isWarning: isWarning))
        self.beat()
    }

    mutating func record(_ action: String, _ details: [(String, String)]) {
        self.member.logger.critical("Forced recovery", metadata: ["order": "\(action)", "order.details": "\(details)"])
        self.note = AuditNote(
            actor: nil, action: action, target: self.node.description,
            details: details.map { AuditDetail(name: $0.0, value: $0.1.prefix(bytes: FormLimits.auditValueBytesMax)) },
            at: .wallClock)
    }

    func name(of node: NodeID) -> String { self.registry[node].map { "\($0.address) (\(node.short))" } ?? node.short }
    func names(of nodes: some Sequence<NodeID>) -> String { nodes.map(self.name).sorted().joined(separator: ", ") }

    private mutating func beat() {
        if self.beatAt + .milliseconds(500) < .now { self.report() }
    }

    private mutating func report() {
        self.progress.beats += 1
        self.beatAt = .now
        do {
            try self.request.write(self.progress)
        } catch {
            self.member.logger.error("Cannot write the progress of a recovery", metadata: ["error": "\(error)"])
        }
    }

    // MARK: Asking the survivors

    func gather(_ step: RecoveryCall.Step, from nodes: [NodeID]) async -> [NodeID: Survey] {
        let (agent, call) = (self.agent, RecoveryCall(run: self.id, step: step))
        return await RecoveryAgent.gather(nodes) { await agent.send(call, to: $0) }
    }

    /// - Parameter nodes: nil for all survivors.
    mutating func tell(_ step: RecoveryCall.Step, to nodes: [NodeID]? = nil) async throws {
        self.report()
        let nodes = nodes ?? self.survivors
        let answers = await self.gather(step, from: nodes)
        guard !answers.values.contains(where: \.isBusy) else { throw NodeFailure(Self.busyMessage) }
        let silent = nodes.filter { answers[$0] == nil }
        guard silent.isEmpty else {
            throw NodeFailure("\(self.names(of: silent)) stopped answering; run the command again")
        }
        self.surveys.merge(answers) { $1 }
    }

    /// In the order of the nodes, so that of two simultaneous runs one gets them all.
    mutating func claimSurvivors() async throws {
        self.id = .random(in: 1 ... .max)
        for node in self.survivors { try await self.tell(.survey(lost: []), to: [node]) }
    }

    /// From the last surveys.
    func plan(preferring node: NodeID? = nil, unsurveyed: Set<NodeID> = []) -> RecoveryPlan {
        var plan = RecoveryPlan(self.replicas, preferring: node, unsurveyed: unsurveyed)
        plan.surveyed = Set(self.surveys.keys)
        plan.deadAt = Dictionary(self.surveys.values.flatMap(\.deaths).map { ($0.node, $0.at) }, uniquingKeysWith: max)
        return plan
    }

    /// Surveys until two plans, a second apart, name the same groups. One survey is no snapshot: a group that changes its
    /// voters meanwhile may seem to have no majority.
    mutating func stablePlan(
        lost: [NodeID] = [], _ makePlan: (RecoveryRun) throws -> RecoveryPlan
    ) async throws -> RecoveryPlan {
        var earlier: [ShardID]?
        for _ in 0..<20 {
            if earlier != nil { try await Task.sleep(for: .seconds(1)) }
            try await self.tell(.survey(lost: lost))
            let plan = try makePlan(self)
            let stopped = self.member.host.shardMap.shardsAndDirectory.filter { plan.verdict(on: $0) != .hasMajority }
            if stopped == earlier { return plan }
            earlier = stopped
        }
        throw NodeFailure("the groups keep changing; nothing was changed, so run the command again")
    }

    /// Surveys until `missing` returns nil. That also renews the survivors' leases.
    mutating func wait(for missing: (inout RecoveryRun) async throws -> String?) async throws {
        let deadline = ContinuousClock.now + Self.waitMax
        while true {
            try await self.tell(.survey(lost: []))
            guard let reason = try await missing(&self) else { return }
            guard ContinuousClock.now < deadline else {
                throw NodeFailure("\(reason) after two minutes; check the nodes' logs, and run the command again")
            }
            try await Task.sleep(for: .milliseconds(250))
        }
    }

    /// Waits until these groups have a leader in a new incarnation, and announces each to the survivors at once.
    ///
    /// - Parameters:
    ///   - old: the incarnations that they must leave behind.
    ///   - repeated: what each node is told again while it waits.
    mutating func resume(
        from old: [ShardID: GroupIncarnation], repeating repeated: [NodeID: RecoveryCall.Step] = [:]
    ) async throws {
        var waiting = old
        try await self.wait { run in
            for (node, step) in repeated { try await run.tell(step, to: [node]) }
            let plan = RecoveryPlan(run.replicas)
            let resumed = waiting.filter { plan.incarnation(of: $0.key) > $0.value && plan.takesWrites($0.key) }.keys
            if !resumed.isEmpty {
                try await run.tell(
                    .resume(resumed.map { RecoveryCall.Life(shard: $0, incarnation: plan.incarnation(of: $0)) }))
            }
            for shard in resumed { waiting[shard] = nil }
            return waiting.isEmpty ? nil : "no leader for \(waiting.keys.sorted().listed)"
        }
    }

    /// An interrupted run may have forced groups without announcing them. Survivors ignore what they know already.
    mutating func announceEarlierRuns() async throws {
        let plan = RecoveryPlan(self.replicas)
        let lives = self.member.host.shardMap.shardsAndDirectory
            .filter { plan.incarnation(of: $0) > .founding && plan.takesWrites($0) }
            .map { RecoveryCall.Life(shard: $0, incarnation: plan.incarnation(of: $0)) }
        if !lives.isEmpty { try await self.tell(.resume(lives)) }
    }

    mutating func force(_ replicas: [ReplicaReport]) async throws {
        for (node, replicas) in Dictionary(grouping: replicas, by: \.replica.node) {
            try await self.tell(.force(replicas.map(\.shard)), to: [node])
        }
    }
}

extension [ReplicaReport] {
    var incarnations: [ShardID: GroupIncarnation] {
        Dictionary(self.map { ($0.shard, $0.incarnation) }, uniquingKeysWith: { Swift.max($0, $1) })
    }
}

extension RecoveryPlan.Verdict {
    func accepting(outdated isAccepted: Bool) -> Self {
        if isAccepted, case .outdated(let report) = self { .force(report) } else { self }
    }
}
