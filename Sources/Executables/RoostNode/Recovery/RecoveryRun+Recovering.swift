// `roost node recover`: check who is gone, plan, force, and remove the lost nodes.

import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Foundation
import Placement
import Raft
import Replication
import Routing

extension RecoveryRun {
    private struct Steps {
        var forced: [ReplicaReport] = []
        var recreated: [NodeID: [RecoveryCall.Life]] = [:]
        /// Shards that stay down. Nobody knows any more which of the lost nodes had them, so none is removed.
        var stranded: [ShardID] = []

        var recreatedShards: [ShardID] { self.recreated.values.joined().map(\.shard).sorted() }
    }

    /// Recovers from a lost majority, in these steps:
    ///
    /// 1. Check. Every survivor must respond, and none of them may reach a lost node.
    /// 2. Claim. Each survivor gives the run a lease of 30 s, which every call renews. Leases are taken in the order of
    ///    node ids.
    /// 3. Plan. Two surveys, a second apart, must name the same groups, because one survey is not a snapshot.
    /// 4. Ban. Survivors refuse the lost nodes' connections from memory. By the time a survivor restarts, the node
    ///    registry refuses them. If a shard has no replica, no node is banned or removed. Incarnations then keep a
    ///    returning node out of the forced groups.
    /// 5. Force. When a forced group has committed an entry, all survivors delete their older replicas of it and reset
    ///    its channels on their sockets. For ten minutes they also reset each resume of those channels. A starting node
    ///    learns of that from its peers.
    /// 6. Remove the lost nodes, and wait until every group has a leader and every survivor has the new registry.
    /// 7. Resend the status of all accounts, from data version 6.
    ///
    /// Every step can be repeated: each run announces all forced groups again, and a node resets its sockets once per
    /// incarnation. Steps 1 to 6 work at every data version, but the call goes only to nodes that support version 5.
    mutating func recover(from loss: RecoveryRequest.Loss) async throws {
        guard !self.registry.members.isEmpty else {
            throw NodeFailure("this node has no copy of the directory; run the command on another survivor")
        }
        let lost = Set(try loss.nodes.map(self.resolve)).sorted()
        guard !lost.contains(self.node) else { throw NodeFailure("--lost names this node; nothing was changed") }
        guard !loss.recreatesEmpty || self.registry.activeVersion >= RecreateShard.introducedIn else {
            throw NodeFailure("--recreate-empty needs data version 5; nothing was changed")
        }
        self.survivors = self.registry.members.map(\.id).filter { !lost.contains($0) }
        try await self.checkWhoAnswers(lost: lost)
        if !loss.isDryRun { try await self.claimSurvivors() }
        let plan = try await self.stablePlan(lost: lost) { run in
            try run.checkSurveys(lost: lost)
            return run.plan()
        }
        let steps = self.steps(of: plan, for: loss)
        let fate = steps.stranded.isEmpty ? "remove" : "keep, because a shard may still be on their disks"
        self.say("Lost nodes to \(fate): \(self.names(of: lost))")
        if loss.isDryRun {
            self.say("Dry run: nothing was changed. Turn the lost machines off before you run it for real.")
        } else {
            try await self.take(steps, lost: lost)
        }
        guard !steps.stranded.isEmpty else { return }
        throw NodeFailure(
            "no usable replica is left of \(steps.stranded.listed). Restore from a backup ('roost backup restore'), "
                + "or start a lost node that still has its disk and run this command again"
                + (steps.stranded.contains(.directory) || loss.recreatesEmpty
                    ? "" : ". To give up that data instead, add --recreate-empty"))
    }

    // MARK: Checks

    /// As `roost ctl` does: an id or its beginning, a name, or a peer address.
    private func resolve(_ text: String) throws -> NodeID {
        func isNamed(_ node: NodeRecord) -> Bool { node.name == text || "\(node.address)" == text }
        if let node = self.registry.members.first(where: isNamed) { return node.id }
        // A removed node may be named again by a run that is repeated.
        if let node = self.registry.nodes.first(where: isNamed) { return node.id }
        let found = self.registry.nodes.filter { $0.id.description.hasPrefix(text) }
        guard let node = found.first, found.count == 1 else {
            throw NodeFailure(
                "--lost: '\(text)' matches \(found.isEmpty ? "no" : "more than one") node; the nodes are "
                    + self.names(of: self.registry.members.map(\.id)))
        }
        return node.id
    }

    private func checkWhoAnswers(lost: [NodeID]) async throws {
        let others = self.survivors.filter { $0 != self.node }
        let running = await self.agent.ping(lost + others)
        try self.refuse(answering: lost.filter { running[$0] != nil }, silent: others.filter { running[$0] == nil })
        let old = others.filter { self.registry[$0]?.life.versions.contains(.fifth) != true }
        guard old.isEmpty else {
            throw NodeFailure(
                "the directory lists an older version of roost for \(self.names(of: old)); upgrade every survivor "
                    + "first, or use 'roost node force-quorum'. Nothing was changed")
        }
    }

    /// Other survivors may reach a lost node, or know of a node that this one's directory lacks.
    private func checkSurveys(lost: [NodeID]) throws {
        let voters = self.replicas.filter { $0.condition != .removed }.flatMap(\.configuration.voters).map(\.node)
        let unknown = Set(self.surveys.values.flatMap(\.members) + voters).filter { self.registry[$0] == nil }
        try self.refuse(answering: Set(self.surveys.values.flatMap(\.answering)).sorted(), silent: [])
        guard unknown.isEmpty else {
            throw NodeFailure(
                "this node's directory is behind, and lacks \(self.names(of: unknown)); run the command on another "
                    + "survivor. Nothing was changed")
        }
    }

    private func refuse(answering: [NodeID], silent: [NodeID]) throws {
        var reasons: [String] = []
        if !answering.isEmpty {
            reasons.append("named in --lost, but still answering: \(self.names(of: answering))")
        }
        if !silent.isEmpty {
            reasons.append(
                "not answering, but not named in --lost: \(self.names(of: silent)). Start each, or turn its machine off "
                    + "and add it to --lost")
        }
        guard reasons.isEmpty else { throw NodeFailure(reasons.joined(separator: "; ") + ". Nothing was changed") }
    }

    // MARK: The plan

    /// Prints it, too.
    private mutating func steps(of plan: RecoveryPlan, for loss: RecoveryRequest.Loss) -> Steps {
        let shards = self.member.host.shardMap.shardsAndDirectory
        let active = self.survivors.filter { self.registry[$0]?.state == .active }
        let mayRecreate = loss.recreatesEmpty && plan.verdict(on: .directory) != .noReplica
        var steps = Steps()
        var untouched = 0
        for shard in shards {
            switch plan.verdict(on: shard).accepting(outdated: loss.acceptsOutdated) {
            case .hasMajority: untouched += 1
            case .force(let best):
                steps.forced.append(best)
                self.say("shard \(shard): force \(self.describe(best))")
            case .outdated(let last):
                steps.stranded.append(shard)
                self.say(
                    "shard \(shard): probably outdated, and forced only with --accept-outdated: \(self.describe(last))")
            case .noReplica:
                if let holder = self.surveys.first(where: { $0.value.refused.contains(shard) })?.key {
                    steps.stranded.append(shard)
                    self.say(
                        "shard \(shard): damaged on \(self.name(of: holder)); see 'A shard is damaged' in the runbook")
                } else if mayRecreate {
                    let node = active.isEmpty ? self.node : active[Int(shard.rawValue) % active.count]
                    let incarnation = plan.incarnation(of: shard).next(at: .wallClock)
                    steps.recreated[node, default: []].append(RecoveryCall.Life(shard: shard, incarnation: incarnation))
                    self.say("shard \(shard): no replica left; recreate it empty on \(self.name(of: node))")
                } else {
                    steps.stranded.append(shard)
                    self.say("shard \(shard): no replica left")
                }
            }
        }
        self.say("\(untouched) of \(shards.count) groups have a majority and are left alone")
        if steps.forced.contains(where: { $0.shard == .directory }) { self.say(Self.directoryWarning, isWarning: true) }
        return steps
    }

    private func describe(_ report: ReplicaReport) -> String {
        let date = Date(timeIntervalSince1970: Double(report.appliedAt.milliseconds) / 1_000)
        return "the \(report.condition == .sound ? "" : "damaged ")replica on \(self.name(of: report.replica.node)), "
            + "index \(report.lastIndex), last write \(report.appliedAt > .zero ? date.ISO8601Format() : "unknown")"
    }

    // MARK: Carrying it out

    private mutating func take(_ steps: Steps, lost: [NodeID]) async throws {
        let removed = steps.stranded.isEmpty ? lost.filter { self.registry[$0]?.state != .removed } : []
        if !removed.isEmpty { try await self.tell(.ban(removed)) }
        if !steps.forced.isEmpty || !steps.recreated.isEmpty || !removed.isEmpty {
            let forced = steps.forced.map(\.shard)
            self.record(
                "group.recover",
                [("lost", self.names(of: lost)), ("shards", forced.isEmpty ? "none" : forced.commaSeparated)])
        }
        try await self.announceEarlierRuns()
        try await self.force(steps.forced)
        try await self.resume(from: steps.forced.incarnations)
        for shard in steps.recreatedShards { try await self.log(RecreateShard(shard)) }
        let lives = steps.recreated.values.joined().map { ($0.shard, GroupIncarnation($0.incarnation.rawValue - 1)) }
        try await self.resume(
            from: Dictionary(uniqueKeysWithValues: lives), repeating: steps.recreated.mapValues { .recreate($0) })
        for node in removed { try await self.log(RemoveNode(node)) }
        try await self.awaitWrites(except: steps.stranded, without: removed)
        try await self.announceEarlierRuns()
        // Also if this run has changed nothing: an earlier one may have ended before this step.
        if !steps.stranded.contains(.directory), self.registry.activeVersion >= ResendAccountStatus.introducedIn {
            try await self.log(ResendAccountStatus())
            self.hasResentAccountStatus = true
        }
        self.say(
            "\(steps.forced.count) groups resumed, \(steps.recreatedShards.count) recreated empty, "
                + "\(removed.count) nodes removed")
        if steps.stranded.isEmpty {
            self.say("Every shard takes writes. Now add new nodes.")
        } else if !steps.forced.isEmpty {
            self.say(
                "the forced groups may stay on one node until the lost nodes are removed; finish the recovery soon",
                isWarning: true)
        }
        if !steps.recreated.isEmpty { self.warnOfLostPasswords(in: steps.recreatedShards) }
    }

    /// For shards that have started empty in place. Otherwise their people would keep their names, but have no accounts.
    mutating func reconcileEmptied(_ shards: [ShardID]) async throws {
        guard !shards.isEmpty, !shards.contains(.directory), self.registry.activeVersion >= RecreateShard.introducedIn
        else { return }
        for shard in shards { try await self.log(RecreateShard(shard)) }
        self.warnOfLostPasswords(in: shards)
    }

    private mutating func warnOfLostPasswords(in shards: [ShardID]) {
        self.say(
            "the people of \(shards.listed) can sign in only after an administrator has reset "
                + "their passwords; see 'roost node reset-password'", isWarning: true)
    }

    /// Repeats the command until the directory, which may just have been forced, has applied it.
    private mutating func log(_ command: some Command<Void>) async throws {
        try await self.wait { run in
            do throws(ServiceError) {
                try await run.member.router.perform(command)
                return nil
            } catch .refused(let refusal) where refusal != .congested {
                throw NodeFailure("the directory refused \(command.kind) (\(refusal))")
            } catch {
                return "the directory has not confirmed \(command.kind) (\(error))"
            }
        }
    }

    private mutating func awaitWrites(except stranded: [ShardID], without removed: [NodeID]) async throws {
        let shards = self.member.host.shardMap.shardsAndDirectory.filter { !stranded.contains($0) }
        try await self.wait { run in
            let plan = RecoveryPlan(run.replicas)
            let stopped = shards.filter { !plan.takesWrites($0) }
            guard stopped.isEmpty else { return "no leader for \(stopped.listed)" }
            guard !stranded.contains(.directory) else { return nil }
            let behind = run.surveys.filter {
                $0.value.members.isEmpty || $0.value.members.contains(where: removed.contains)
            }
            return behind.isEmpty ? nil : "the directory has not reached \(run.names(of: behind.keys))"
        }
    }
}
