/// The bugs of whole nodes that the simulator must find.
package enum NodeMutants {
    package struct Case: Sendable {
        package let id: String
        package let name: String
        package let profile: NodeProfile
        package let faults: NodeFaults
        /// Makes the mixtures that show it common.
        let change: @Sendable (inout NodeSwarm) -> Void

        /// - Parameter isPlanted: false runs the same seed without the bug.
        package func run(seed: UInt64, isPlanted: Bool = true) -> SimulationReport {
            NodeSimulation.run(
                self.profile, seed: seed, faults: isPlanted ? self.faults : [], change: self.change)
        }
    }

    package static let all: [Case] = [
        Case(
            id: "M16", name: "a snapshot without the idempotency keys", profile: .node, faults: .snapshotsWithoutKeys
        ) { swarm in
            swarm.keepEntries = 5
            swarm.pauseMilliseconds = 20
            swarm.membershipPercent = 2
            swarm.resetPerMille = 30
            swarm.crashPerMille = 40
            swarm.cutPerMille = 40
        },
        Case(
            id: "M19", name: "linearizable reads from what a replica happens to have", profile: .node,
            faults: .readsWithoutQuorum
        ) { swarm in swarm.readPercent = 30 },
        Case(
            id: "M20", name: "a subscription loses its cursor with its source", profile: .delivery,
            faults: .forgetsCursors
        ) { _ in },
        Case(
            id: "M32", name: "notices that a node has missed stay lost", profile: .delivery, faults: .skipsMissedNotices
        ) { swarm in
            // Sockets stay open, while their nodes lose their sources and people join channels.
            swarm.heal()
            (swarm.nodes, swarm.users, swarm.channels, swarm.readers) = (5, 6, 6, 16)
            swarm.membershipPercent = 60
            swarm.resetPerMille = 60
            swarm.dropPerMille = 30
        },
        Case(
            id: "M33", name: "commands are sent again without tickets", profile: .useCases, faults: .sendsNoTickets
        ) { swarm in
            swarm.heal()
            (swarm.nodes, swarm.latePerMille) = (5, 100)
            // The people must notice it: a write returns after its opposite.
            swarm.countsCommands = false
        },
        Case(
            id: "M34", name: "only a person's own shard hears of a redaction", profile: .useCases,
            faults: .withholdsSuspensions
        ) { swarm in
            swarm.heal()
            (swarm.nodes, swarm.latePerMille, swarm.outagePerMille) = (5, 150, 5)
        },
        Case(
            id: "M35", name: "a request returns the error of its last step", profile: .useCases,
            faults: .passesOnLastError
        ) { swarm in
            swarm.heal()
            swarm.interruptionPercent = 10
        },
        Case(
            id: "M21", name: "an effect counts as delivered once it is sent", profile: .effects,
            faults: .effectsDeliveredUnheard
        ) { swarm in
            // Who is answered waits for the effects, so that few people owe little: more of them, and less sure nodes.
            swarm.clients = 12
            swarm.pauseMilliseconds = 20
            swarm.crashPerMille = 40
        },
        Case(
            id: "M26", name: "apply follows the order of a dictionary", profile: .effects, faults: .unorderedApply
        ) { _ in },
        Case(
            id: "M29", name: "a recovery also forces groups that have a majority", profile: .recovery,
            faults: .forcesEveryGroup
        ) { swarm in
            swarm.heal()
            swarm.nodes = 7
            swarm.shards = 8
            swarm.channels = 12
            swarm.faultyPhase = .seconds(3)
        },
        Case(
            id: "M27", name: "only the boot counter tells an old copy", profile: .rollback, faults: .bootCounterOnly
        ) { _ in },
        Case(
            id: "M40", name: "a pong through a third node counts as proof of the direct link", profile: .node,
            faults: .trustsAnyPong
        ) { BrokenLink.configure(&$0) },
        Case(
            id: "M41", name: "a page of history leaves memory before its rows are written", profile: .history,
            faults: .evictsUnwrittenPages
        ) { _ in },
        Case(
            id: "M28", name: "a backup notes each shard's index while writes go on", profile: .backup,
            faults: .cutsWithoutHold
        ) { swarm in
            // A cause and its effect must both commit while one node's request is still on its way.
            swarm.heal()
            swarm.faultyPhase = .seconds(6)
            swarm.keepEntries = 10_000
            swarm.clients = 5
            swarm.pauseMilliseconds = 30
            swarm.delayMilliseconds = 0
            swarm.jitterMicroseconds = 100
            swarm.syncMicroseconds = 200
        },
    ]
}
