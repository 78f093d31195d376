import ArgumentParser
import Glibc
import Simulation

/// The simulator's commands.
@main
struct RoostSimulate: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "roost-simulate",
        abstract: "Run the cluster's protocols in simulated time, with faults derived from a seed.",
        discussion: """
            Exit codes: 0 if all invariants held; 1 if an invariant was violated or a mutant survived (the replay \
            command is printed); 2 if two runs of one seed differ; 64 for invalid arguments.
            """,
        subcommands: [RunCommand.self, MutantsCommand.self], defaultSubcommand: RunCommand.self)
}

/// What can be simulated.
enum Subjects {
    typealias Subject = any (SimulationSubject & Sendable).Type

    static let all: [Subject] = [
        RaftSimulation.self, LogSubject.self, SWIMSubject.self, NodeSubject.self, DeliverySubject.self,
        EffectsSubject.self, RollbackSubject.self, BackupSubject.self, ClusterSubject.self, RaftExhaustionSubject.self,
        CommandsSubject.self, ScaleSubject.self, RecoverySubject.self, HistorySubject.self,
        UseCasesSubject.self,
    ]

    /// What a seed of `--subject all` runs: the dear subjects less often than the cheap ones. Its length is prime,
    /// because some subjects choose a variant by the seed's remainder.
    private static let mix: [Subject] = [
        RaftSimulation.self, NodeSubject.self, RaftSimulation.self, DeliverySubject.self, RaftSimulation.self,
        EffectsSubject.self, LogSubject.self, RollbackSubject.self, LogSubject.self, SWIMSubject.self,
        ClusterSubject.self, BackupSubject.self, CommandsSubject.self, RecoverySubject.self, HistorySubject.self,
        UseCasesSubject.self, UseCasesSubject.self,
    ]

    static func named(_ name: String) throws -> @Sendable (UInt64) -> Subject {
        if name == "all" { return { Self.mix[Int($0 % UInt64(Self.mix.count))] } }
        guard let subject = Self.all.first(where: { $0.name == name }) else {
            throw ValidationError(
                "unknown subject \(name); valid subjects are all, \(Self.all.map { $0.name }.joined(separator: ", "))")
        }
        return { _ in subject }
    }
}

extension ExitCode {
    static let broken = ExitCode(1)
    static let notDeterministic = ExitCode(2)
}

/// At once, into a pipe too: what was found must not be lost with a process that traps later.
func printLine(_ line: String) {
    print(line)
    fflush(nil)
}
