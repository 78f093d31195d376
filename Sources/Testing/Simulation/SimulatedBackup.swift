import ChatMachine
import ClusterModel
import Placement
import Projections
import Raft
import Replication

/// A backup that takes one point after another, each from any node, and restores and checks every one.
///
/// Cuts travel over the simulated network. Bases and entries are read from the leader's host directly.
final class SimulatedBackup: @unchecked Sendable {
    private unowned let world: NodeWorld
    /// What the archive restores to: each shard's base, with the entries that were read so far.
    private var restored: [ShardID: RestoredShard] = [:]
    private var leaders: [ShardID: NodeID] = [:]
    /// Counts attempts at a point. Answers for an earlier one are ignored.
    private var attempt = 0
    private(set) var counts = (points: 0, bases: 0, gaps: 0, interrupted: 0)
    private(set) var hasPointSinceHealing = false

    init(_ world: NodeWorld) { self.world = world }

    func start() {
        self.world.every(.milliseconds(500)) { $0.backup?.moveLeaderships() }
        self.begin()
    }

    /// Otherwise the founder leads nearly all groups for most of a run, and a cut on one node cannot go wrong.
    private func moveLeaderships() {
        guard !self.world.isHealed, let node = self.world.anyRunningNode() else { return }
        self.world.scheduler.post(on: node.loop) { [unowned world = self.world, unowned node] in
            node.host?.transferLeaderships { _ in world.chance.percent(20) }
        }
    }

    private func begin() {
        self.attempt += 1
        let attempt = self.attempt
        // Its node, or a leader, may crash or pause.
        self.world.scheduler.schedule(after: .seconds(3)) { if self.attempt == attempt { self.begin() } }
        guard let node = self.world.anyRunningNode() else { return self.beginLater() }
        self.coordinate(at: node) { coordinator in
            coordinator.survey { result in
                guard self.attempt == attempt else { return }
                guard case .success(let heads) = result, heads.count == self.world.shardMap.shardCount + 1 else {
                    return self.beginLater()
                }
                for head in heads { self.leaders[head.shard] = head.leader }
                self.copyBases(heads.map(\.shard).filter { self.restored[$0] == nil }[...]) { self.cut(at: node) }
            }
        }
    }

    private func beginLater() {
        self.attempt += 1
        self.world.scheduler.schedule(after: self.world.chance.milliseconds(10...200)) { self.begin() }
    }

    // MARK: Cuts

    private func cut(at node: SimulatedNode) {
        let (attempt, isHealed) = (self.attempt, self.world.isHealed)
        let committed = self.world.shardMap.shardsAndDirectory.map(self.world.oracle.lastIndex)
        self.coordinate(at: node) { coordinator in
            coordinator.cut { result in
                guard self.attempt == attempt else { return }
                guard case .success(let cut) = result else {
                    if case .failure(.interrupted) = result { self.counts.interrupted += 1 }
                    return self.beginLater()
                }
                self.world.say(node, "cuts", cut.marks.map { "\($0.position.index)" }.joined(separator: " "))
                self.copyEntries(cut.marks[...]) {
                    let check = RestoreCheck(cut: cut, restored: self.restored, world: self.world)
                    if let violation = check.violation(committedBefore: committed) { self.world.oracle.fail(violation) }
                    self.counts.points += 1
                    self.hasPointSinceHealing = isHealed
                    self.beginLater()
                }
            }
        }
    }

    private func coordinate(at node: SimulatedNode, _ work: @escaping (CutCoordinator) -> Void) {
        self.onHost(of: node) { [unowned world = self.world, unowned node] host in
            work(CutCoordinator(host: host, links: NodeWire(world, node), now: { world.wallClock(at: node) }))
        }
    }

    // MARK: Bases

    private func copyBases(_ shards: ArraySlice<ShardID>, then done: @escaping () -> Void) {
        guard let shard = shards.first else { return done() }
        self.askLeader(of: shard, { $0.makeBase(of: shard, $1) }) { (base: BackupBase) in
            self.copy(base, after: []) { self.copyBases(shards.dropFirst(), then: done) }
        }
    }

    private func copy(_ base: BackupBase, after bytes: [UInt8], then done: @escaping () -> Void) {
        guard bytes.count == base.file.bytes else {
            let range = BaseRange(base, at: UInt64(bytes.count))
            return self.askLeader(of: base.shard, { $0.readBase(range, $1) }) { (piece: BasePiece) in
                self.copy(base, after: bytes + piece.bytes, then: done)
            }
        }
        do {
            self.restored[base.shard] = try RestoredShard(base, bytes, map: self.world.shardMap)
        } catch {
            return self.world.oracle.fail("the base of shard \(base.shard) does not load: \(error)")
        }
        self.counts.bases += 1
        done()
    }

    // MARK: Entries

    private func copyEntries(_ marks: ArraySlice<BackupCut.Mark>, then done: @escaping () -> Void) {
        guard let mark = marks.first, let position = self.restored[mark.shard]?.position else { return done() }
        guard position.incarnation == mark.position.incarnation else { return self.startOver(mark.shard) }
        guard position.index < mark.position.index else { return self.copyEntries(marks.dropFirst(), then: done) }
        let range = EntryRange(shard: mark.shard, after: position.index, through: mark.position)
        self.askLeader(of: mark.shard, { $0.readEntries(range, $1) }) { (page: EntryPage) in
            do {
                for entry in page.entries { try self.restored[mark.shard]?.apply(entry) }
            } catch {
                return self.world.oracle.fail("the entries of shard \(mark.shard) do not apply: \(error)")
            }
            self.copyEntries(marks, then: done)
        }
    }

    private func startOver(_ shard: ShardID) {
        self.counts.gaps += 1
        self.restored[shard] = nil
        self.beginLater()
    }

    // MARK: Hosts

    /// A failure ends the attempt.
    private func askLeader<Answer>(
        of shard: ShardID,
        _ ask: @escaping (ReplicationHost, @escaping (Result<Answer, BackupReadFault>) -> Void) -> Void,
        then done: @escaping (Answer) -> Void
    ) {
        guard let number = self.leaders[shard].flatMap(self.world.number) else { return self.beginLater() }
        let attempt = self.attempt
        self.onHost(of: self.world.nodes[number]) { host in
            ask(host) { result in
                guard self.attempt == attempt else { return }
                switch result {
                case .success(let answer): done(answer)
                case .failure(.truncated): self.startOver(shard)
                case .failure: self.beginLater()
                }
            }
        }
    }

    private func onHost(of node: SimulatedNode, _ work: @escaping (ReplicationHost) -> Void) {
        let attempt = self.attempt
        self.world.scheduler.post(on: node.loop) { [unowned node] in
            guard self.attempt == attempt else { return }
            guard let host = node.host else { return self.beginLater() }
            work(host)
        }
    }
}

/// A shard as a restore builds it: from a base, by applying entries.
struct RestoredShard {
    private(set) var machine: ShardMachine
    private var index: LogIndex

    var position: BackupPosition { BackupPosition(index: self.index, incarnation: self.machine.incarnation) }

    init(_ base: BackupBase, _ bytes: [UInt8], map: ShardMap) throws {
        self.machine = ShardMachine(shard: base.shard, map: map)
        self.index = base.position.index
        try NodeProjection(base.shard, snapshot: bytes).load(into: &self.machine)
        self.machine.incarnation = base.incarnation
    }

    mutating func apply(_ entry: Entry) throws(WireError) {
        guard entry.index == self.index.next() else { throw .invalid("entry index") }
        self.index = entry.index
        switch entry.payload {
        case .noop: break
        case .configuration(let configuration): self.machine.incarnation = configuration.incarnation
        case .command(let bytes):
            var effects = ApplyEffects()
            for place in try self.machine.admitted(bytes, at: entry.index, into: &effects) {
                _ = try self.machine.apply(encoded: bytes, in: place, at: entry.index, into: &effects)
            }
        }
    }
}
