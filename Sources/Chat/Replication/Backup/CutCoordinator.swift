import ClusterModel
import NIOCore
import Placement

/// How the coordinator of a cut reaches the other nodes.
package protocol CutLinks: Sendable {
    /// The other nodes that are connected now.
    var peers: [NodeID] { get }
    /// - Parameter completion: runs at most once, on any thread. It gets nil if the call fails.
    func ask(_ request: CutRequest, of node: NodeID, completion: @escaping @Sendable (CutReport?) -> Void)
}

/// The leader of a shard, and what it has committed.
package struct ShardHead: Hashable, Sendable {
    package let shard: ShardID
    package let leader: NodeID
    package let position: BackupPosition
}

/// Takes consistent cuts through all shards, from any node.
///
///     survey    all nodes      who leads? If a shard has none and is not excused, no write is paused.
///     hold      the leaders    pause proposals, and name the last index
///                              ── the moment of the cut: all have answered, none is released ──
///     release   all nodes      leaders: nothing beyond that index was committed; followers: the term is unchanged
///
/// Every entry in the cut was proposed before that moment, and every entry committed before it is in the cut. A cause is
/// committed before its effect is proposed, so the cut has the cause of each effect. No clock matters for that.
///
/// Call it on the host's loop, where the completions run too. It has no mutable state.
package struct CutCoordinator: Sendable {
    /// The first attempt pauses writes for at most this long, or four round trips if that is more. Each retry doubles it.
    private static let holdMilliseconds: UInt64 = 50
    private static let attemptsMax = 4
    private static let answerMilliseconds: Int64 = 2_000

    private let host: ReplicationHost
    private let links: any CutLinks
    private let now: @Sendable () -> Timestamp
    private let shards: [ShardID]

    package init(host: ReplicationHost, links: any CutLinks, now: @escaping @Sendable () -> Timestamp) {
        self.host = host
        self.links = links
        self.now = now
        self.shards = host.shardMap.shardsAndDirectory
    }

    /// The head of each shard that has a leader, in order. It includes all that was acknowledged before the call.
    ///
    /// It fails only if the directory has no leader.
    package func survey(_ complete: @escaping (Result<[ShardHead], BackupSourceError>) -> Void) {
        self.findLeaders(excusing: Set(self.shards)) { result in
            complete(result.map { claims in claims.map(Self.head) })
        }
    }

    /// - Parameter excused: shards that the cut may lack. The others are consistent with each other all the same.
    package func cut(
        excusing excused: Set<ShardID> = [], _ complete: @escaping (Result<BackupCut, BackupSourceError>) -> Void
    ) {
        self.cut(excusing: excused.subtracting([.directory]), attempt: 0, missed: Set(self.shards), complete)
    }

    private static func head(of claim: CutTally.Claim) -> ShardHead {
        ShardHead(shard: claim.leader.shard, leader: claim.node, position: claim.leader.position)
    }

    private func findLeaders(
        excusing excused: Set<ShardID>, _ complete: @escaping (Result<[CutTally.Claim], BackupSourceError>) -> Void
    ) {
        self.gather(.survey, from: self.nodes, within: Self.answerMilliseconds, until: self.proves(self.shards)) {
            tally in
            let missing: [ShardID] = self.shards.filter { tally.provenLeader(of: $0) == nil }
            guard !missing.contains(.directory), excused.isSuperset(of: missing) else {
                return complete(.failure(.noLeader(missing)))
            }
            complete(.success(self.shards.compactMap(tally.provenLeader)))
        }
    }

    /// - Parameter missed: the shards that all earlier attempts lacked.
    private func cut(
        excusing excused: Set<ShardID>, attempt: Int, missed: Set<ShardID>,
        _ complete: @escaping (Result<BackupCut, BackupSourceError>) -> Void
    ) {
        let began = self.host.milliseconds
        self.findLeaders(excusing: excused) { result in
            switch result {
            case .failure(let error): complete(.failure(error))
            case .success(let claims):
                let pause = max(Self.holdMilliseconds, 4 * (self.host.milliseconds - began)) << attempt
                self.hold(claims, milliseconds: UInt32(clamping: pause)) { cut in
                    let lacking: Set<ShardID> = Set(claims.map(\.leader.shard)).subtracting(cut.marks.map(\.shard))
                    let isLast: Bool = attempt + 1 == Self.attemptsMax
                    // A longer pause may bring in a busy shard, but not one that has stopped applying its entries.
                    let stuck: [ShardID] = claims.filter { $0.leader.stateHash == nil }.map(\.leader.shard)
                    guard !lacking.isSubset(of: isLast ? excused : excused.intersection(stuck)) else {
                        return complete(.success(cut))
                    }
                    let stillMissed: Set<ShardID> = missed.intersection(lacking)
                    guard !isLast else {
                        return complete(.failure(.interrupted(stillMissed.subtracting(excused).sorted())))
                    }
                    // Lets the writes through that were paused.
                    let retry = LoopBox {
                        self.cut(excusing: excused, attempt: attempt + 1, missed: stillMissed, complete)
                    }
                    self.host.loop.scheduleTask(in: .milliseconds(100)) { retry.value() }
                }
            }
        }
    }

    /// - Parameter complete: gets the marks of those shards that took part from the hold to the release.
    private func hold(_ claims: [CutTally.Claim], milliseconds: UInt32, _ complete: @escaping (BackupCut) -> Void) {
        let round = self.host.platform.chance()
        let request = CutRequest.hold(round: round, milliseconds: milliseconds)
        let leaders: [NodeID] = Set(claims.map(\.node)).sorted()
        let shards: [ShardID] = claims.map(\.leader.shard)
        self.gather(request, from: leaders, within: Self.answerMilliseconds, until: { _ in false }) { held in
            let time = self.now()
            let limit = Self.answerMilliseconds + CutHold.commitMillisecondsMax
            self.gather(.release(round: round), from: self.nodes, within: limit, until: self.proves(shards)) {
                released in
                let marks = shards.compactMap { self.mark(of: $0, held: held, released: released) }
                complete(BackupCut(time: time, marks: marks))
            }
        }
    }

    private func mark(of shard: ShardID, held: CutTally, released: CutTally) -> BackupCut.Mark? {
        // A hold whose answer was late may have begun after the moment of the cut.
        guard let before = held.claimant(of: shard), let after = released.provenLeader(of: shard),
            before.node == after.node, let stateHash = after.leader.stateHash
        else { return nil }
        return BackupCut.Mark(shard: shard, position: after.leader.position, stateHash: stateHash)
    }

    private var nodes: [NodeID] { [self.host.node] + self.links.peers }

    private func proves(_ shards: [ShardID]) -> (CutTally) -> Bool {
        { tally in shards.allSatisfy { tally.provenLeader(of: $0) != nil } }
    }

    /// Completes when the reports suffice, when all nodes have answered, or when the time is up.
    private func gather(
        _ request: CutRequest, from nodes: [NodeID], within milliseconds: Int64,
        until suffices: @escaping (CutTally) -> Bool, _ complete: @escaping (CutTally) -> Void
    ) {
        let loop = self.host.loop
        let gathering = Gathering(awaited: nodes.count, suffices: suffices, complete: complete)
        gathering.timer = loop.scheduleTask(in: .milliseconds(milliseconds)) { gathering.end() }
        for node in nodes {
            let answered: @Sendable (CutReport?) -> Void = { report in loop.execute { gathering.add(report, of: node) }
            }
            if node == self.host.node {
                self.host.serve(request, answered)
            } else {
                self.links.ask(request, of: node, completion: answered)
            }
        }
    }
}

/// Used on the host's loop only, which makes `@unchecked Sendable` true.
private final class Gathering: @unchecked Sendable {
    var timer: Scheduled<Void>?
    private var tally = CutTally()
    private var awaited: Int
    private let suffices: (CutTally) -> Bool
    private var complete: ((CutTally) -> Void)?

    init(awaited: Int, suffices: @escaping (CutTally) -> Bool, complete: @escaping (CutTally) -> Void) {
        self.awaited = awaited
        self.suffices = suffices
        self.complete = complete
    }

    func add(_ report: CutReport?, of node: NodeID) {
        guard self.complete != nil else { return }
        if let report { self.tally.add(report, of: node) }
        self.awaited -= 1
        if self.awaited == 0 || self.suffices(self.tally) { self.end() }
    }

    func end() {
        guard let complete = self.complete else { return }
        self.complete = nil
        self.timer?.cancel()
        self.timer = nil
        complete(self.tally)
    }
}
