// Snapshots on their way: the shell round sender and receiver.

import ClusterModel
import Failpoints
import Logging
import NIOCore
import Projections
import Raft

/// The copies of shards' states that this node sends and receives.
///
/// On the host's loop only. The host owns it: whatever calls it holds the host.
final class SnapshotTransfers {
    private unowned(unsafe) let host: ReplicationHost
    private var sender: SnapshotSender
    private var receiver: SnapshotReceiver
    /// The recipients that the core of their shard waits for.
    private var askedByCore: Set<SnapshotRecipient> = []
    /// For each of those, and until it has caught up: the index after which it needs the log.
    private var held: [SnapshotRecipient: LogIndex] = [:]
    /// As of the last copy that was made here.
    private var freeBytes = UInt64.max
    private var outgoing: [SnapshotSender.Effect] = []
    private var incoming: [SnapshotReceiver.Effect] = []

    init(host: ReplicationHost) {
        self.host = host
        self.sender = SnapshotSender(settings: host.settings.snapshots)
        self.receiver = SnapshotReceiver(settings: host.settings.snapshots)
    }

    var sendingCount: Int { self.sender.activeCount }
    var receivingCount: Int { self.receiver.count }

    func isReceiving(_ shard: ShardID) -> Bool { self.receiver.index(of: shard) != nil }

    // MARK: Keeping the log

    /// What the shard's log must keep for snapshots that leave this node, and for one that repairs its own file.
    func logHold(of replica: ShardReplica) -> LogHold? {
        let needed = self.held.filter { $0.key.shard == replica.shard }.map { recipient, index in
            max(index, replica.raft.progress(of: recipient.replica.id)?.match ?? .zero)
        }
        // The snapshot that a peer is still making for this replica must not be older than its log.
        let awaited = replica.damage != nil && self.host.mayHaveWholePeer(replica) ? [replica.raft.baseIndex] : []
        return (needed + awaited).min().map {
            LogHold(after: $0, nodeBytesMax: min(self.host.settings.retention.holdNodeBytes, self.freeBytes / 2))
        }
    }

    /// Once a second. A hold ends when its receiver has caught up, or is gone.
    func endLogHolds() {
        let silentTicksMax = 4 * Int(self.host.settings.snapshots.silenceMilliseconds) / 50
        self.held = self.held.filter { recipient, _ in
            guard let progress = self.replica(of: recipient.shard)?.raft.progress(of: recipient.replica.id) else {
                return false
            }
            return self.sender.isSending(to: recipient)
                || progress.lag > self.host.settings.retention.keepEntries / 100
                    && progress.ticksSinceHeard < silentTicksMax
        }
    }

    // MARK: Messages

    func offered(_ manifest: SnapshotManifest, by message: HostMessage) {
        let standing = self.standing(for: manifest, message)
        // An idle receiver gets no ticks, and would take the new arrival for an old one.
        self.receive(.tick(milliseconds: self.host.milliseconds))
        self.receive(.offered(message.shard, manifest, from: message.from, to: message.to, standing))
    }

    func received(_ bytes: [UInt8], of id: SnapshotID, at offset: UInt64, by message: HostMessage) {
        self.receive(.chunk(message.shard, id, from: message.from, offset: offset, bytes: bytes))
    }

    func answered(by message: HostMessage) {
        self.send(.answered(SnapshotRecipient(shard: message.shard, replica: message.from), message.body))
    }

    /// A replica without a state asks for one that reaches to `index`.
    func asked(above index: LogIndex, by message: HostMessage) {
        guard let replica = self.replica(of: message.shard) else { return }
        replica.damagedPeers[message.from.id] = self.host.milliseconds
        guard replica.isCurrent, !replica.isDetached, replica.damage == nil, replica.appliedIndex >= index else {
            return
        }
        self.send(.wanted(SnapshotRecipient(shard: message.shard, replica: message.from), from: index))
    }

    /// What this node's replica makes of an offer.
    private func standing(for manifest: SnapshotManifest, _ message: HostMessage) -> SnapshotReceiver.Standing {
        guard let replica = self.replica(of: message.shard), replica.raft.id == message.to.id, !replica.isLeaving else {
            return .unknownReplica
        }
        switch replica.standing {
        case .awaitingState(let index):
            return manifest.point.index >= index ? .wanting : .standing(replica.raft.commitIndex)
        case .installing, .syncing: return .wanting
        case .current where replica.damage != nil, .catchingUp where replica.damage != nil:
            return manifest.point.index >= replica.raft.baseIndex ? .wanting : .standing(replica.raft.commitIndex)
        case .current, .catchingUp:
            // Committed here is committed everywhere: the sender may go on behind it.
            return replica.raft.commitIndex >= manifest.point.index ? .standing(replica.raft.commitIndex) : .wanting
        }
    }

    // MARK: Out

    /// The core has no entries for this follower any more.
    func send(stateOf replica: ShardReplica, to follower: Replica) {
        let recipient = SnapshotRecipient(shard: replica.shard, replica: follower)
        self.askedByCore.insert(recipient)
        self.held[recipient] = replica.raft.baseIndex
        self.send(.wanted(recipient, from: replica.raft.baseIndex))
    }

    func stoppedLeading(_ replica: ShardReplica) {
        guard !self.sender.isIdle else { return }
        self.send(.cancelled(replica.shard))
    }

    var isIdle: Bool { self.sender.isIdle && self.receiver.count == 0 }

    func tick() {
        if !self.sender.isIdle { self.send(nil) }
        if self.receiver.count > 0 { self.receive(.tick(milliseconds: self.host.milliseconds)) }
    }

    private func send(_ input: SnapshotSender.Input?) {
        // An effect may step again; each call has a list of its own.
        var effects = self.outgoing
        self.outgoing = []
        effects.removeAll(keepingCapacity: true)
        self.sender.growsWindows = self.host.hasFifthVersion
        // Each input needs the time: for the round trip, and because an idle sender gets no ticks.
        self.sender.step(.tick(milliseconds: self.host.milliseconds), into: &effects)
        if let input { self.sender.step(input, into: &effects) }
        for effect in effects { self.perform(effect) }
        effects.removeAll(keepingCapacity: true)
        self.outgoing = effects
    }

    private func perform(_ effect: SnapshotSender.Effect) {
        let store = self.host.platform.shards
        switch effect {
        case .make(let shard): self.make(shard)
        case .read(let recipient, let id, let offset, let count):
            self.host.run(on: self.host.copyPool) { () throws(ProjectionError) in
                try store.readOutgoing(of: recipient.shard, at: offset, count: count)
            } _: { result in
                self.send(.read(recipient, id, offset: offset, bytes: self.logged(result, recipient.shard)))
            }
        case .send(let recipient, let body):
            if case .chunk(_, _, let bytes) = body {
                Failpoints.hit(.snapshotChunkSend)
                self.host.statistics.snapshotBytesSent += UInt64(bytes.count)
            } else {
                Failpoints.hit(.snapshotOfferSend)
                if case .offer(let manifest) = body, self.held[recipient] != nil {
                    self.held[recipient] = manifest.point.index
                }
            }
            self.host.post(body, of: recipient.shard, from: self.ownReplica(of: recipient.shard), to: recipient.replica)
        case .delivered(let recipient, let index):
            self.host.statistics.snapshotsSent += 1
            self.host.logger.info(
                "Snapshot delivered",
                metadata: [
                    "shard": "\(recipient.shard)", "raft.replica": "\(recipient.replica)", "raft.index": "\(index)",
                ])
            self.answerCore(recipient, .snapshotDelivered(to: recipient.replica.id, through: index))
        case .failed(let recipient, let refusal):
            self.host.logger.info(
                "Snapshot delivery failed",
                metadata: [
                    "shard": "\(recipient.shard)", "raft.replica": "\(recipient.replica)", "reason": "\(refusal)",
                ])
            self.held[recipient] = nil
            self.answerCore(recipient, .snapshotFailed(to: recipient.replica.id))
        case .drop(let shard):
            self.host.run(on: self.host.copyPool) { () throws(ProjectionError) in
                try store.removeOutgoing(of: shard)
            } _: {
                _ = self.logged($0, shard)
            }
        }
    }

    private func answerCore(_ recipient: SnapshotRecipient, _ input: RaftInput) {
        guard self.askedByCore.remove(recipient) != nil else { return }
        self.replica(of: recipient.shard)?.step(input)
    }

    /// This node's replica as the sender of a word. One that is gone still has a node to answer.
    private func ownReplica(of shard: ShardID) -> Replica {
        Replica(id: self.replica(of: shard)?.raft.id ?? ReplicaID(0), node: self.host.node)
    }

    /// Copies the projection as soon as it holds all that is applied now, so that little is left to send behind it.
    private func make(_ shard: ShardID) {
        let host = self.host
        let giveUp = { host.loop.execute { host.snapshots.send(.made(shard, nil)) } }
        guard let replica = self.replica(of: shard), replica.isCurrent, replica.damage == nil else { return giveUp() }
        let index = min(replica.appliedIndex, replica.syncedIndex)
        replica.whenProjected(index, orElse: giveUp) {
            let (store, projection, generation) = (self.host.platform.shards, replica.projection, replica.generation)
            self.host.copyFile(on: self.host.copyPool) { () throws(ProjectionError) in
                (try store.makeOutgoing(of: shard, from: projection), try store.freeBytes())
            } _: { result in
                if case .failure(let error) = result { self.host.noteFailure(error, of: replica, generation) }
                guard let (file, freeBytes) = self.logged(result, shard), !replica.isLeaving,
                    let term = replica.raft.term(at: file.appliedIndex),
                    let note = replica.configurations.inForce(at: file.appliedIndex)
                else { return self.send(.made(shard, nil)) }
                self.freeBytes = freeBytes
                self.host.statistics.snapshotsMade += 1
                let point = SnapshotPoint(index: file.appliedIndex, term: term, configuration: note.configuration)
                self.send(.made(shard, SnapshotManifest(point: point, file: file)))
            }
        }
    }

    private func logged<Value>(_ result: Result<Value, ProjectionError>, _ shard: ShardID) -> Value? {
        switch result {
        case .success(let value): return value
        case .failure(let error):
            self.host.logger.warning(
                "Snapshot file operation failed", metadata: ["shard": "\(shard)", "error": "\(error)"])
            return nil
        }
    }

    // MARK: In

    private func receive(_ input: SnapshotReceiver.Input) {
        var effects = self.incoming
        self.incoming = []
        effects.removeAll(keepingCapacity: true)
        self.receiver.step(input, into: &effects)
        for effect in effects { self.perform(effect) }
        effects.removeAll(keepingCapacity: true)
        self.incoming = effects
    }

    private func perform(_ effect: SnapshotReceiver.Effect) {
        let store = self.host.platform.shards
        switch effect {
        case .begin(let shard, let manifest) where self.isAdditional(shard): self.begin(manifest, ifRoomFor: shard)
        case .begin(let shard, let manifest):
            self.write(shard, manifest.id, .began(shard, manifest.id)) { () throws(ProjectionError) in
                try store.beginIncoming(of: shard)
            }
        case .write(let shard, let id, let offset, let bytes):
            let end = offset + UInt64(bytes.count)
            self.host.statistics.snapshotBytesReceived += UInt64(bytes.count)
            self.write(shard, id, .wrote(shard, id, end: end)) { () throws(ProjectionError) in
                try store.writeIncoming(of: shard, bytes, at: offset)
            }
        case .seal(let shard, let manifest):
            self.write(shard, manifest.id, .sealed(shard, manifest.id)) { () throws(ProjectionError) in
                try store.sealIncoming(of: shard, as: manifest.file)
            }
        case .ready(let shard, let manifest, let sender): self.arrived(shard, manifest, from: sender)
        case .send(let shard, let body, let own, let sender): self.host.post(body, of: shard, from: own, to: sender)
        case .discard(let shard): self.discardIncoming(shard)
        }
    }

    /// Whether the group has its voters without this node's replica.
    private func isAdditional(_ shard: ShardID) -> Bool {
        shard != .directory && self.host.voters(of: shard)?.contains(self.host.node) != true
    }

    /// A new replica must not fill the disk and so stop the node's other replicas, as the shards of a lost zone could.
    private func begin(_ manifest: SnapshotManifest, ifRoomFor shard: ShardID) {
        let store = self.host.platform.shards
        // Two snapshots may arrive at a time, and the log needs room for its next segment.
        let needed: UInt64 = 2 * min(manifest.file.bytes, 1 << 60) + (64 << 20)
        self.host.run(on: self.host.copyPool) { () throws(ProjectionError) in
            guard try store.freeBytes() > needed else { throw .diskFull(path: "a new replica needs \(needed) bytes") }
            try store.beginIncoming(of: shard)
        } _: { result in
            let isFull: Bool = if case .failure(.diskFull) = result { true } else { false }
            let isDone: Bool = self.logged(result, shard) != nil
            self.receive(
                isDone ? .began(shard, manifest.id) : .failed(shard, manifest.id, isFull ? .diskFull : .failed))
        }
    }

    private func write(
        _ shard: ShardID, _ id: SnapshotID, _ done: SnapshotReceiver.Input,
        _ work: @escaping @Sendable () throws(ProjectionError) -> Void
    ) {
        self.host.run(on: self.host.copyPool, work) { result in
            if case .failure(.diskFull) = result { self.host.disk.projectionFoundNoRoom(at: self.host.milliseconds) }
            let isFull = if case .failure(.diskFull) = result { true } else { false }
            let isDone = self.logged(result, shard) != nil
            self.receive(isDone ? done : .failed(shard, id, isFull ? .diskFull : .failed))
        }
    }

    private func discardIncoming(_ shard: ShardID) {
        let store = self.host.platform.shards
        self.host.run(on: self.host.copyPool) { () throws(ProjectionError) in
            try store.removeIncoming(of: shard)
        } _: {
            _ = self.logged($0, shard)
        }
    }

    /// A whole, verified, durable state lies on the disk: the core says what becomes of it, unless only the
    /// projection was missing.
    private func arrived(_ shard: ShardID, _ manifest: SnapshotManifest, from sender: Replica) {
        guard let replica = self.replica(of: shard), !replica.isLeaving else { return self.receive(.dropped(shard)) }
        let point = manifest.point
        guard !replica.isSwitchingState else { return self.settled(replica) }
        if replica.awaitsState || replica.damage != nil, replica.raft.term(at: point.index) == point.term {
            return replica.replaceState(from: .snapshot, at: point.index)
        }
        replica.step(.snapshotReady(point, from: sender.id))
        if case .installing = replica.standing { return }
        self.settled(replica)
    }

    /// Nothing (more) is to be done with what has arrived.
    private func settled(_ replica: ShardReplica) {
        self.receive(.settled(replica.shard, through: replica.raft.commitIndex))
        self.discardIncoming(replica.shard)
    }

    /// A received state is the replica's now.
    func installed(_ shard: ShardID, through index: LogIndex) { self.receive(.settled(shard, through: index)) }

    /// The replica that something was on its way to is gone.
    func forgetArrival(of shard: ShardID) { self.receive(.dropped(shard)) }

    private func replica(of shard: ShardID) -> ShardReplica? { self.host.replicas[Int(shard.rawValue)] }
}
