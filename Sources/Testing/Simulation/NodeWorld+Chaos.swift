import ClusterModel
import Replication

// What goes wrong, and the end of it.

extension NodeWorld {
    var isFaulty: Bool { !self.isHealed && self.scheduler.now >= self.swarm.warmUp }

    /// Every 100 ms.
    func disturb() {
        self.network.tick()
        guard self.isFaulty else { return }
        let node = self.nodes[self.chance.number(0...self.nodes.count - 1)]
        if self.chance.perMille(self.swarm.cutPerMille) {
            if self.chance.percent(50) {
                self.network.cuts.heal()
            } else {
                self.counts.cuts += 1
                let kind = self.network.cuts.cut(&self.chance)
                self.say(node, "cut", "\(kind)")
            }
        }
        if self.chance.perMille(self.swarm.crashPerMille), node.isRunning {
            self.crash(node)
            // Together with the power of a rack, now and then.
            if self.chance.percent(15) {
                for other in self.nodes where self.chance.percent(70) { self.crash(other) }
            }
        }
        if self.chance.perMille(self.swarm.pausePerMille) {
            self.pause(node, for: self.chance.milliseconds(200...5_000))
        }
        if self.chance.perMille(self.swarm.hangPerMille) {
            self.pause(node, for: self.chance.milliseconds(5_000...9_000))
        }
        if self.chance.perMille(self.swarm.outagePerMille), let shard = self.people?.busyShard {
            let duration: VirtualTime = self.chance.milliseconds(2_000...8_000)
            for voter in self.voters(of: shard).shuffled(using: &self.chance.generator).prefix(2) {
                self.pause(voter, for: duration)
            }
        }
        if self.chance.perMille(self.swarm.stallPerMille), let platform = node.platform {
            let end = self.chance.milliseconds(100...3_000)
            self.say(node, "disk stalls", "for \(end) s")
            platform.stalledUntil = self.scheduler.now + end
        }
        if self.chance.perMille(self.swarm.clockJumpPerMille) {
            node.clockError = Int64(self.chance.number(-86_400_000...86_400_000))
            self.say(node, "clock", "off by \(node.clockError) ms")
        }
        self.disturbMachine(of: node)
        if self.swarm.resumePerMille > 0 {
            for reader in self.readers where self.chance.perMille(self.swarm.resumePerMille) { reader.disconnect() }
        }
    }

    private func crash(_ node: SimulatedNode) {
        guard node.isRunning else { return }
        self.counts.crashes += 1
        node.crash()
        self.scheduler.schedule(after: self.chance.milliseconds(100...4_000)) {
            if !node.isRunning { node.start() }
        }
    }

    func pause(_ node: SimulatedNode, for duration: VirtualTime) {
        guard node.isRunning, !node.loop.isPaused else { return }
        self.counts.pauses += 1
        self.say(node, "stops", "for \(duration) s")
        node.loop.pause()
        let boot = node.boot
        self.scheduler.schedule(after: duration) { [unowned self] in
            if node.boot == boot { self.resume(node) }
        }
        guard duration > Self.silenceLimit else { return }
        self.scheduler.schedule(after: Self.silenceLimit) { [unowned self] in
            if node.boot == boot, node.loop.isPaused { self.network.fellSilent(node) }
        }
    }

    private static let silenceLimit = VirtualTime.seconds(5)

    private func resume(_ node: SimulatedNode) {
        node.loop.resume()
        self.network.spokeAgain(node)
    }

    func leader(of shard: ShardID) -> SimulatedNode? { self.nodes.first { $0.host?.isLeader(of: shard) == true } }

    func voters(of shard: ShardID) -> [SimulatedNode] {
        self.nodes.filter { $0.host?.standing(of: shard)?.isVoter == true }
    }

    // MARK: Healing

    static let convergenceBound = VirtualTime.seconds(30)

    func heal() {
        self.isHealed = true
        self.swarm.heal()
        if !self.swarm.breaksLink { self.network.cuts.heal() }
        if let node = self.nodes.first { self.say(node, "heals", "everything") }
        for node in self.nodes {
            self.endRollback(of: node)
            if !node.isRunning { node.start() }
            self.resume(node)
            node.clockError = 0
            node.platform?.stalledUntil = .zero
        }
        self.late.releaseAll()
        self.deadline = self.scheduler.now + Self.convergenceBound
        self.every(.milliseconds(500)) { $0.judge() }
    }

    private func judge() {
        guard !self.isOver else { return }
        if let reason = self.unrest() {
            self.calmSince = nil
            self.lastReason = reason
            if self.scheduler.now > self.deadline {
                self.oracle.fail("not together 30 s after everything was healed: \(reason)")
            }
            return
        }
        let since = self.calmSince ?? self.scheduler.now
        self.calmSince = since
        guard self.scheduler.now >= since + .seconds(1) else { return }
        if self.swarm.losesMajority { self.loseMajority() } else { self.inspect() }
    }
}
