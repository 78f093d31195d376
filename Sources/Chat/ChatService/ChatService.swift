import ChatMachine
import ChatModel
import ClusterModel

// The seam between the edge (HTTP, WebSocket) and the cluster. The edge knows nothing of shards, leaders
// and logs; whoever implements this finds them.

/// Why no answer came from a shard. Each case says what the client may do.
package enum ServiceError: Error, Hashable, Sendable {
    /// Nothing was applied; no majority can be reached, or the node drains. 503 with Retry-After.
    case unavailable(retryAfterSeconds: Int)
    /// It may or may not have been applied: repeat with the same idempotency key. 503 `outcome_unknown`.
    case outcomeUnknown
    /// The queue in front of the shard is full. 503 with Retry-After, nothing applied.
    case overloaded
    /// The leader's disk is full, and nobody with room has taken over yet. 507, nothing applied.
    case storageFull
    /// The request needs stored data that is damaged on its only node. 503, nothing applied.
    case damaged
    /// The log, or the shard's state, has said no.
    case refused(Refusal)
    /// A node of another version has answered what nobody here expects.
    case foreignAnswer

    /// The shard cannot serve a read now. A list goes on without it.
    package var isShardUnavailable: Bool {
        if case .unavailable = self { true } else { self == .overloaded }
    }
}

package enum Consistency: Hashable, Sendable {
    /// ReadIndex at the leader.
    case linearizable
    /// Whatever the nearest replica has applied.
    case local
}

/// What the edge asks of the cluster. Thread-safe; callable from any thread or task.
package protocol ChatService: Sendable {
    /// This node.
    var nodeID: NodeID { get }
    /// This node's cluster. A restore creates a new one.
    var clusterID: ClusterID { get }

    /// The hot path: never suspends and never blocks. `completion` runs once, on any thread, and must not block.
    func perform(_ command: any Command, completion: @escaping @Sendable (Result<CommandResult, ServiceError>) -> Void)

    /// The same. With `mayWait`, the leader may hold the command for a moment, so that it shares a round with others.
    func perform(
        _ command: any Command, mayWait: Bool,
        completion: @escaping @Sendable (Result<CommandResult, ServiceError>) -> Void)

    /// Asks the shard's state. A refusal is an answer here; most callers want `answer`.
    func ask(_ query: any Query, consistency: Consistency) async throws(ServiceError) -> QueryAnswer

    /// As `ask` for each read, in their order, with one call to each node. Most callers want `read` or `results`.
    func ask(all reads: [BatchedRead], consistency: Consistency) async -> [Result<QueryAnswer, ServiceError>]

    /// By this node's copy of the directory. It is asked for each message that is delivered.
    func accountKind(_ user: UserID) -> AccountKind?

    /// The shard of a channel, for grouping `GetChannels`.
    func shard(of channel: ChannelID) -> ShardID
    /// All shards that hold channels.
    var channelShards: [ShardID] { get }

    /// What every node's own copy of the directory says now; cheap, no wait.
    var directory: DirectorySnapshot { get }
    /// Whether `directory` may decide who has access. Cheap; ask it before you take the snapshot.
    var directoryCopy: DirectoryCopy { get }
    /// Completes with true once `directory` has caught up with all that this node knew of at the call, and with false if
    /// the copy is `behind`. Completions run once, on any thread, in the order of the calls.
    func whenDirectoryIsCurrent(_ completion: @escaping @Sendable (Bool) -> Void)

    /// Liveness of the cluster side, for /ready.
    var readiness: Readiness { get }
    /// As `readiness.isReady`, and cheap.
    var isReady: Bool { get }
    /// As `readiness.condition.stoppedShards`, and cheap.
    var stoppedShards: Set<ShardID> { get }

    /// Searches all shards that have a leader. Throws `unavailable` if none has.
    func searchAvailable(
        _ request: SearchRequest, viewer: Principal, consistency: Consistency
    ) async throws(ServiceError) -> PartialSearch

    /// For `GET /v1/cluster`.
    func clusterStatus() async -> ClusterStatus

    /// Has every node make its index of texts anew; until a shard's is whole again, a search there is not complete.
    /// Returns when each has been told or did not answer.
    func rebuildSearch() async -> SearchRebuild

    /// Where the feed of this node asks for events; see `FeedSource`.
    var feeds: any FeedSource { get }

    /// Who is here and who types; see `PresenceSource`.
    var presence: any PresenceSource { get }
    /// Use cases take their clock and their randomness from it.
    var runtime: any Runtime { get }
}

extension ChatService {
    /// For services without a log.
    package func perform(
        _ command: any Command, mayWait: Bool,
        completion: @escaping @Sendable (Result<CommandResult, ServiceError>) -> Void
    ) {
        self.perform(command, completion: completion)
    }

    package var runtime: any Runtime { SystemRuntime() }
    package var isReady: Bool { self.readiness.isReady }
    package var stoppedShards: Set<ShardID> { self.readiness.condition.stoppedShards }
    package func accountKind(_ user: UserID) -> AccountKind? { self.directory.accounts.kind(of: user) }

    /// What the command led to.
    package func perform<Asked: Command>(_ command: Asked) async throws(ServiceError) -> Asked.Answer {
        let result: Result<CommandResult, ServiceError> = await withCheckedContinuation { continuation in
            self.perform(command) { continuation.resume(returning: $0) }
        }
        RequestWrites.current?.note(result)
        return try Asked.answer(in: result)
    }

    package func answer<Asked: Query>(
        _ query: Asked, consistency: Consistency = .linearizable
    ) async throws(ServiceError) -> Asked.Answer {
        try Asked.answer(in: try await self.ask(query, consistency: consistency)).get()
    }
}

extension Command {
    /// What the command led to, of a result that has come by `ChatService.perform(_:completion:)`.
    package static func answer(in result: Result<CommandResult, ServiceError>) throws(ServiceError) -> Answer {
        let result = try result.get()
        if case .refused(let refusal) = result { throw .refused(refusal) }
        guard let answer = Self.result.unwrap(result) else { throw .foreignAnswer }
        return answer
    }
}

/// The local replica of the directory, as far as the edge needs it. A value: take it once per request.
package struct DirectorySnapshot: Sendable {
    /// nil until this node has the founder's first command. Sign and verify with `signingKeys(at:)`.
    package let secrets: ClusterSecrets?
    package let keyring: Keyring
    package let registration: Registration
    /// Sessions that ended less than an access token's life ago.
    package let revokedSessions: RevokedSessions
    package let registry: NodeRegistry
    package let accounts: AccountTable
    package let workspace: WorkspaceSettings
    /// In the order of their names' bytes.
    package let emoji: [EmojiRecord]
    /// Sorted by id.
    package let userGroups: [UserGroup]
    /// nil unless the cluster was restored from a backup.
    package let restoration: Restoration?
    package let edits: RecentDirectoryEdits

    package init(
        secrets: ClusterSecrets?, registration: Registration, revokedSessions: RevokedSessions, registry: NodeRegistry,
        accounts: AccountTable = .empty, workspace: WorkspaceSettings = .initial, emoji: [EmojiRecord] = [],
        userGroups: [UserGroup] = [], restoration: Restoration? = nil, keyring: Keyring = Keyring(),
        edits: RecentDirectoryEdits = RecentDirectoryEdits()
    ) {
        self.secrets = secrets
        self.keyring = keyring
        self.registration = registration
        self.revokedSessions = revokedSessions
        self.registry = registry
        self.accounts = accounts
        self.workspace = workspace
        self.emoji = emoji
        self.userGroups = userGroups
        self.restoration = restoration
        self.edits = edits
    }
}

package struct Readiness: Sendable, Hashable {
    package let isReady: Bool
    /// One short sentence for each thing that is missing.
    package let reasons: [String]
    package let condition: NodeCondition

    package init(isReady: Bool, reasons: [String], condition: NodeCondition = NodeCondition()) {
        self.isReady = isReady
        self.reasons = reasons
        self.condition = condition
    }
}

/// What an operator wants to know of a node beside whether it serves. Nothing here makes a node unready by itself.
package struct NodeCondition: Sendable, Hashable {
    /// A disk that failed ends the process, so nobody can ask for it here.
    package enum Disk: String, Sendable, Hashable, CaseIterable {
        case ok
        /// Writes wait: others lead meanwhile.
        case slow
        case full
    }

    package var disk = Disk.ok
    /// By the name of a sign-on provider: `ok`, or why it cannot be used.
    package var providers: [String: String] = [:]
    /// `ok`, `off`, or why SCIM no longer deactivates people who leave.
    package var scim = "off"
    /// Copies of shards on their way from here and to here.
    package var snapshotsSending = 0
    package var snapshotsReceiving = 0
    /// Shards that are not served with what this disk has of them: an operator decides.
    package var shardsRefused: [ShardID] = []
    /// Replicas whose file is damaged or whose log has lost entries, until they are repaired.
    package var shardsDamaged = 0
    /// Replicas that wait for a copy of the shard's state.
    package var shardsBehind = 0
    /// Replicas that have lately waited seconds for their file.
    package var shardsSlow: [ShardID] = []
    /// Shards of the whole cluster whose leader this node cannot reach.
    package var shardsUnavailable = 0
    /// Those of them that have been so for longer than an election.
    package var stoppedShards: Set<ShardID> = []
    /// Nil where nobody counts.
    package var descriptors: Descriptors?
    /// As `ChunkStore.bucketCondition`.
    package var bucket: String?
    /// `ok`, `off`, or why deliveries fail.
    package var mail = "off"
    package var push = "off"

    package struct Descriptors: Sendable, Hashable {
        package var open: Int
        package var limit: Int
        /// Connections not let in for the lack of descriptors, since the start.
        package var refused: UInt64

        package init(open: Int, limit: Int, refused: UInt64) {
            self.open = open
            self.limit = limit
            self.refused = refused
        }
    }

    package init() {}
}

/// Who makes the index of texts anew.
package struct SearchRebuild: Sendable, Hashable {
    package let told: [NodeID]
    /// Those that did not answer: their indices stay as they are.
    package let missing: [NodeID]

    package init(told: [NodeID], missing: [NodeID]) {
        self.told = told
        self.missing = missing
    }
}
