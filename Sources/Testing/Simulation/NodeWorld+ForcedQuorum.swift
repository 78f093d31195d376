import ChatMachine
import ChatModel
import ClusterModel
import Placement
import Raft
import Replication

// `roost node force-quorum`: one node goes on alone, and the others come back with data that is void.

extension NodeWorld {
    /// The first node has every entry when this begins, so that nothing is lost and all that was true stays true.
    func loseMajority() {
        self.swarm.losesMajority = false
        self.calmSince = nil
        // Nobody judges this world before all of this is over.
        self.requestsOpen += 1
        self.deadline = self.scheduler.now + .seconds(20) + Self.convergenceBound
        guard self.profile != .recovery else { return self.loseTwoNodes() }
        let survivor = self.nodes[0]
        for node in self.nodes.dropFirst() { node.crash() }
        self.scheduler.schedule(after: .seconds(1)) { [unowned self] in
            self.scheduler.enter(survivor.loop) {
                let plan = RecoveryPlan(survivor.host?.replicaReports ?? [])
                let stopped = self.shardMap.shardsAndDirectory.filter { plan.verdict(on: $0) != .hasMajority }
                let forced = survivor.host?.forceQuorum(stopped, at: self.wallClock(at: survivor))
                self.say(survivor, "goes on alone", "with \(forced?.count ?? 0) groups")
            }
        }
        // One after the other: two of them together would still be a majority of the old life.
        for (number, node) in self.nodes.dropFirst().enumerated() {
            self.scheduler.schedule(after: .seconds(UInt64(5 + 5 * number))) { node.start() }
        }
        // Members come and go in the new life, before and after its first node has read it back from its disk.
        for second in 3...20 as ClosedRange<UInt64> {
            self.scheduler.schedule(after: .seconds(second)) { [unowned self] in self.changeMembers() }
        }
        self.scheduler.schedule(after: .seconds(17)) { survivor.crash() }
        self.scheduler.schedule(after: .seconds(18)) { survivor.start() }
        self.scheduler.schedule(after: .seconds(21)) { [unowned self] in self.requestsOpen -= 1 }
    }

    private func changeMembers() {
        for channel in self.channelIDs {
            let owner = self.owner(of: channel)
            guard let other = self.chance.pick(self.users.filter { $0 != owner }) else { continue }
            let isMember = self.oracle.channels[channel]?.isMember(other.user) ?? false
            let change: any Command =
                isMember ? RemoveMember(channel, other.user, by: owner) : AddMember(channel, other.user, by: owner)
            ClientRequest(self, change).begin()
        }
    }
}
