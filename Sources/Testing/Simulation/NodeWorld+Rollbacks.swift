import ClusterModel
import Placement
import Replication
import WriteAheadLog

// A node returns from a snapshot of its machine. Its peers must refuse it however often it starts, and must accept
// its real disk afterwards.

/// Everything that outlives a node's process.
struct MachineImage {
    let storage: NodeStorage
    let history: RunHistory
}

extension NodeWorld {
    /// Every 100 ms.
    func disturbMachine(of node: SimulatedNode) {
        guard self.swarm.rollbackPerMille > 0, node.realMachine == nil else { return }
        guard let snapshot = node.snapshot else { return self.takeSnapshot(of: node) }
        // A rollback that some peer has no evidence of is beyond any check, and may lose data.
        let isProvable = self.nodes.allSatisfy { peer in
            peer === node || peer.history?.lastMark(of: node.id).map(snapshot.history.lacks) == true
        }
        guard isProvable, self.nodes.allSatisfy({ $0.realMachine == nil }),
            self.chance.perMille(self.swarm.rollbackPerMille)
        else { return }
        self.counts.rollbacks += 1
        self.say(node, "rolls back", "to a snapshot of boot \(snapshot.history.current.boot)")
        node.crash()
        node.realMachine = node.replaceMachine(with: snapshot)
        node.snapshot = nil
        // Starts without any peer raise the boot counter past the one that the cluster knows.
        for _ in 0..<self.chance.number(0...3) {
            node.start()
            node.crash()
        }
        node.start()
        self.scheduler.schedule(after: self.chance.milliseconds(1_000...4_000)) { [unowned self] in
            self.endRollback(of: node)
        }
    }

    /// Only once every group on the disk has other voters: a sole voter needs no peer, so no peer can stop it.
    private func takeSnapshot(of node: SimulatedNode) {
        guard let host = node.host, let history = node.history, host.logStatistics?.oldestUnsynced == nil,
            self.shardMap.shardsAndDirectory.allSatisfy({ host.standing(of: $0)?.voters != [node.id] })
        else { return }
        self.say(node, "snapshot", "of boot \(history.current.boot)")
        let storage = node.storage.copy()
        storage.crash(isPower: true, &self.chance)
        node.snapshot = MachineImage(storage: storage, history: history)
    }

    func endRollback(of node: SimulatedNode) {
        guard let real = node.realMachine else { return }
        self.say(node, "returns", "with its real disk")
        node.crash()
        _ = node.replaceMachine(with: real)
        node.realMachine = nil
        node.start()
    }

    /// The hellos of a new connection.
    ///
    /// - Returns: Whether both nodes may go on.
    func shakeHands(_ first: SimulatedNode, _ second: SimulatedNode) -> Bool {
        for (node, peer) in [(first, second), (second, first)] {
            let isOutdated = self.isOutdated(node, accordingTo: peer)
            if isOutdated != (node.realMachine != nil) {
                self.oracle.fail(
                    "n\(peer.number) " + (isOutdated ? "refused the real disk" : "accepted a snapshot")
                        + " of n\(node.number)")
            }
            guard isOutdated else { continue }
            self.counts.refusals += 1
            self.say(node, "is refused", "by n\(peer.number)")
            // The process may crash before it has stored the refusal.
            node.isRefused = self.chance.percent(50)
            node.crash()
            self.scheduler.schedule(after: self.chance.milliseconds(100...1_000)) {
                if !node.isRunning { node.start() }
            }
            return false
        }
        return true
    }

    private func isOutdated(_ node: SimulatedNode, accordingTo peer: SimulatedNode) -> Bool {
        guard let history = node.history, let mark = peer.history?.lastMark(of: node.id) else { return false }
        guard self.swarm.faults.contains(.bootCounterOnly) else { return history.lacks(mark) }
        return history.current.boot <= mark.boot && history.current.nonce != mark.nonce
    }

    /// As `RunRecorder` does: progress is durable before any peer hears of it.
    func announceProgress() {
        for node in self.nodes where node.hasLogAdvanced && !node.peers.isEmpty && !node.loop.isPaused {
            node.hasLogAdvanced = false
            node.history?.advance()
            guard let mark = node.history?.current else { continue }
            let id = node.id
            for peer in self.nodes where node.peers.contains(peer.id) {
                self.network.send(from: node.number, to: peer.number, .control) { $0.history?.note(mark, of: id) }
            }
        }
    }
}
