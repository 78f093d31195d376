/// Whole nodes, everything together. Every tenth seed has one fault only: a link that stays cut.
package enum NodeSubject: SimulationSubject {
    package static let name = "node"
    package static func run(seed: UInt64, narrate: ((String) -> Void)?) -> SimulationReport {
        NodeSimulation.run(
            .node, seed: seed, change: { if seed % 10 == 9 { BrokenLink.configure(&$0) } }, narrate: narrate)
    }
}

/// Whole nodes with many readers.
package enum DeliverySubject: SimulationSubject {
    package static let name = "delivery"
    package static func run(seed: UInt64, narrate: ((String) -> Void)?) -> SimulationReport {
        NodeSimulation.run(.delivery, seed: seed, narrate: narrate)
    }
}

/// Whole nodes whose shards owe each other much.
package enum EffectsSubject: SimulationSubject {
    package static let name = "effects"
    package static func run(seed: UInt64, narrate: ((String) -> Void)?) -> SimulationReport {
        NodeSimulation.run(.effects, seed: seed, narrate: narrate)
    }
}

/// Whole nodes that return from snapshots of their machines.
package enum RollbackSubject: SimulationSubject {
    package static let name = "rollback"
    package static func run(seed: UInt64, narrate: ((String) -> Void)?) -> SimulationReport {
        NodeSimulation.run(.rollback, seed: seed, narrate: narrate)
    }
}

/// Whole nodes whose backup is restored again and again.
package enum BackupSubject: SimulationSubject {
    package static let name = "backup"
    package static func run(seed: UInt64, narrate: ((String) -> Void)?) -> SimulationReport {
        NodeSimulation.run(.backup, seed: seed, narrate: narrate)
    }
}

/// Whole nodes that apply every kind of command.
package enum CommandsSubject: SimulationSubject {
    package static let name = "commands"
    package static func run(seed: UInt64, narrate: ((String) -> Void)?) -> SimulationReport {
        NodeSimulation.run(.commands, seed: seed, narrate: narrate)
    }
}

/// Whole nodes that change messages which they have left on disk.
package enum HistorySubject: SimulationSubject {
    package static let name = "history"
    package static func run(seed: UInt64, narrate: ((String) -> Void)?) -> SimulationReport {
        NodeSimulation.run(.history, seed: seed, narrate: narrate)
    }
}

/// Whole nodes that recover from the loss of two.
package enum RecoverySubject: SimulationSubject {
    package static let name = "recovery"
    package static func run(seed: UInt64, narrate: ((String) -> Void)?) -> SimulationReport {
        NodeSimulation.run(.recovery, seed: seed, narrate: narrate)
    }
}

/// Whole nodes on which people work through the real use cases.
package enum UseCasesSubject: SimulationSubject {
    package static let name = NodeProfile.useCases.rawValue
    package static func run(seed: UInt64, narrate: ((String) -> Void)?) -> SimulationReport {
        NodeSimulation.run(.useCases, seed: seed, narrate: narrate)
    }
}

package enum NodeSimulation {
    /// - Parameters:
    ///   - faults: bugs to plant.
    ///   - change: alters the swarm configuration that the seed has drawn.
    package static func run(
        _ profile: NodeProfile, seed: UInt64, faults: NodeFaults = [], change: (inout NodeSwarm) -> Void = { _ in },
        narrate: ((String) -> Void)? = nil
    ) -> SimulationReport {
        var chance = Chance(seed: seed)
        var swarm = NodeSwarm(profile, &chance)
        swarm.faults = faults
        change(&swarm)
        let world = NodeWorld(profile, swarm, chance, narrate)
        world.run()
        defer { world.finish() }
        return world.report(seed: seed)
    }
}
