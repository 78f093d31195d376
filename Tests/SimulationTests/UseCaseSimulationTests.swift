import Testing

@testable import Simulation

@Suite struct UseCaseSimulationTests {
    @Test(arguments: 1...2 as ClosedRange<UInt64>)
    func `the use cases keep every promise under faults`(seed: UInt64) {
        let report: SimulationReport = NodeSimulation.run(.useCases, seed: seed)
        #expect(report.violation == nil, "replay: roost-simulate --subject use-cases --seed \(seed)")
    }

    @Test func `people get work done while messages are late and nodes crash, and twice alike`() {
        let reports: [SimulationReport] = (0..<2).map { _ in
            NodeSimulation.run(.useCases, seed: 3) { swarm in
                swarm.heal()
                swarm.faultyPhase = .seconds(10)
                (swarm.pauseMilliseconds, swarm.interruptionPercent) = (60, 2)
                (swarm.latePerMille, swarm.repeatPerMille, swarm.crashPerMille) = (50, 50, 10)
            }
        }
        let counts: [String: Int] = Dictionary(uniqueKeysWithValues: reports[0].counts.map { ($0.name, $0.count) })
        #expect(reports[0].violation == nil)
        #expect(counts["succeeded", default: 0] > 30, "\(counts)")
        for name in ["late messages", "repeated messages", "counted commands"] {
            #expect(counts[name, default: 0] > 0, "\(name)")
        }
        #expect(reports[0].trace == reports[1].trace)
        #expect(reports[0].events == reports[1].events)
    }
}
