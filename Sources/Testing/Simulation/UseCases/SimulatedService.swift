import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Routing

/// What the use cases of one simulated process see: its real router, virtual time, and randomness from the seed.
///
/// Every call waits through `VirtualLoop.wait`, so it fails and has no effect once the process is dead.
final class SimulatedService: ChatService, @unchecked Sendable {
    unowned let node: SimulatedNode
    private let router: ShardRouter
    let runtime: any Runtime

    init(_ node: SimulatedNode, _ router: ShardRouter) {
        self.node = node
        self.router = router
        self.runtime = VirtualRuntime(node.loop, seed: node.world.chance.generator.next())
    }

    private static let unavailable = ServiceError.unavailable(retryAfterSeconds: 1)

    /// Outages hit a step of a request rarely, so some steps fail without one, in ways that a router's contract allows.
    private func isInterrupted() -> Bool {
        let world: NodeWorld = self.node.world
        return world.isFaulty && world.chance.percent(world.swarm.interruptionPercent)
    }

    func perform(_ command: any Command, completion: @escaping @Sendable (Result<CommandResult, ServiceError>) -> Void)
    {
        // The use cases wait with a continuation of their own, which this task always resumes.
        Task(executorPreference: self.node.loop) {
            completion(await self.node.loop.wait(orIfKilled: .failure(.outcomeUnknown)) { self.send(command, $0) })
        }
    }

    private func send(
        _ command: any Command, _ resume: @escaping @Sendable (Result<CommandResult, ServiceError>) -> Void
    ) {
        let world: NodeWorld = self.node.world
        if self.isInterrupted() {
            let error: ServiceError = world.chance.percent(50) ? Self.unavailable : .outcomeUnknown
            world.say(self.node, "interrupts", "\(command.kind): \(error)")
            resume(.failure(error))
            guard error == .outcomeUnknown, world.chance.percent(50) else { return }
        }
        world.noteIfCreation(command)
        world.submit(command, to: self.router, completion: resume)
    }

    func ask(_ query: any Query, consistency: Consistency) async throws(ServiceError) -> QueryAnswer {
        let failure: Result<QueryAnswer, ServiceError> = .failure(Self.unavailable)
        let result: Result<QueryAnswer, ServiceError> = await self.node.loop.wait(orIfKilled: failure) { resume in
            guard !self.isInterrupted() else { return resume(failure) }
            self.router.ask(query, consistency: consistency, completion: resume)
        }
        return try result.get()
    }

    func whenDirectoryIsCurrent(_ completion: @escaping @Sendable (Bool) -> Void) {
        Task(executorPreference: self.node.loop) {
            completion(await self.node.loop.wait(orIfKilled: false) { self.router.whenDirectoryIsCurrent($0) })
        }
    }

    var nodeID: NodeID { self.router.nodeID }
    var clusterID: ClusterID { self.router.clusterID }
    var channelShards: [ShardID] { self.router.channelShards }
    var directory: DirectorySnapshot { self.router.directory }
    var directoryCopy: DirectoryCopy { self.router.directoryCopy }
    var readiness: Readiness { self.router.readiness }
    var feeds: any FeedSource { self.router.feeds }
    var presence: any PresenceSource { self.router.presence }
    func shard(of channel: ChannelID) -> ShardID { self.router.shard(of: channel) }

    func clusterStatus() async -> ClusterStatus { preconditionFailure("simulated links carry no status") }
    func rebuildSearch() async -> SearchRebuild { preconditionFailure("simulated nodes have no search index") }
}

private final class VirtualRuntime: Runtime, @unchecked Sendable {
    private let loop: VirtualLoop
    private var random: SeededGenerator

    init(_ loop: VirtualLoop, seed: UInt64) {
        self.loop = loop
        self.random = SeededGenerator(seed: seed)
    }

    var uptime: Duration { .microseconds(self.loop.scheduler.now.microseconds) }
    var executor: any TaskExecutor { self.loop }
    func randomBits() -> UInt64 { self.random.next() }

    func sleep(for duration: Duration) async throws {
        try await self.loop.sleep(for: VirtualTime(microseconds: UInt64(duration / .microseconds(1))))
    }
}
