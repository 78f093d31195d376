import ChatModel
import ClientProtocol
import ClusterModel
import Testing

@testable import Simulation

/// Each rule accepts a right record and finds a planted wrong one. Times are in seconds.
@Suite struct UseCaseOracleTests {
    private typealias Outcome = Simulation.Operation.Attempt.Outcome

    private let user = UserID(high: 1, low: 1)
    private let channel = ChannelID(high: 2, low: 2)

    private func operation(
        _ outcome: Outcome, _ times: ClosedRange<UInt64>, _ change: (inout Simulation.Operation) -> Void
    ) -> Simulation.Operation {
        var operation = Simulation.Operation(word: "w\(times.lowerBound)", summary: "")
        operation.attempts = [
            .init(node: 0, began: .seconds(times.lowerBound), ended: .seconds(times.upperBound), outcome: outcome)
        ]
        change(&operation)
        return operation
    }

    private func oracle(
        _ operations: [Simulation.Operation], _ changes: [(UInt64, Fact)] = [], implied: [(UInt64, Fact)] = [],
        messages: [WorkspaceHistory.Message] = []
    ) -> UseCaseOracle {
        var history = WorkspaceHistory()
        for (time, fact) in implied { history.observe(fact, at: .seconds(time), isImplied: true) }
        for (time, fact) in changes { history.observe(fact, at: .seconds(time)) }
        history.messages = messages
        return UseCaseOracle(operations: operations, history: history)
    }

    private func message(at created: UInt64, deletedAt deleted: UInt64?) -> WorkspaceHistory.Message {
        WorkspaceHistory.Message(
            id: MessageID(channel: self.channel, seq: 1), author: self.user, createdAt: .seconds(created),
            deletedAt: deleted.map(VirtualTime.seconds))
    }

    @Test func `only an unknown write may land after its opposite, and only once`() {
        let (admin, member): (Fact, Fact) = (Fact(.role(self.user), "admin"), Fact(.role(self.user), "member"))
        func violation(_ outcome: Outcome, _ changes: [(UInt64, Fact)]) -> String? {
            let promotion = self.operation(outcome, 1...2) { $0.writes = [admin] }
            return self.oracle([promotion, self.operation(.acknowledged, 3...4) { $0.writes = [member] }], changes)
                .violation
        }
        #expect(violation(.acknowledged, [(1, admin), (3, member)]) == nil)
        #expect(violation(.unknown, [(3, member), (5, admin)]) == nil)
        #expect(violation(.acknowledged, [(3, member), (5, admin)])?.hasPrefix("at 5.000") == true)
        #expect(violation(.unknown, [(1, admin), (3, member), (5, admin)])?.hasPrefix("at 5.000") == true)
        #expect(violation(.failed(.unavailable), [(1, admin), (3, member)])?.hasPrefix("at 1.000") == true)
        #expect(violation(.acknowledged, [(3, member)])?.contains("acknowledged without") == true)
    }

    @Test func `a removed member reads nothing`() {
        let member: Register = .member(self.channel, self.user)
        func violation(removedAt time: UInt64) -> String? {
            let read = self.operation(.acknowledged, 3...5) { $0.needs = [Fact(member)] }
            return self.oracle([read], implied: [(1, Fact(member)), (time, Fact(member, false))]).violation
        }
        #expect(violation(removedAt: 4) == nil)
        #expect(violation(removedAt: 2) != nil)
    }

    @Test func `only a node that cannot know accepts the token of a deactivated person`() {
        func violation(informedThrough time: UInt64) -> String? {
            let request = self.operation(.acknowledged, 8...9) {
                $0.credentials = [Fact(.deactivated(self.user), false)]
                $0.attempts[0].informedThrough = .seconds(time)
            }
            return self.oracle([request], implied: [(3, Fact(.deactivated(self.user)))]).violation
        }
        #expect(violation(informedThrough: 2) == nil)
        #expect(violation(informedThrough: 4) != nil)
    }

    @Test func `a sign-up that failed has used no invite`() {
        func violation(after outcome: Outcome) -> String? {
            let invite = InviteID(high: 3, low: 3)
            let first = self.operation(outcome, 1...2) { $0.invite = invite }
            return self.oracle([first, self.operation(.failed(.inviteInvalid), 3...4) { $0.invite = invite }]).violation
        }
        #expect(violation(after: .unknown) == nil)
        #expect(violation(after: .failed(.unavailable)) != nil)
    }

    @Test func `an invite for one use makes one account`() {
        let signUps = [1...2, 3...4].map { self.operation(.unknown, $0) { $0.invite = InviteID(high: 3, low: 3) } }
        #expect(self.oracle(signUps, implied: [(1, Fact(.created("w1")))]).violation == nil)
        #expect(self.oracle(signUps, implied: [(1, Fact(.created("w1"))), (3, Fact(.created("w3")))]).violation != nil)
    }

    @Test func `only a rival takes a name, and nothing aborts a keyed request`() {
        let refused = self.operation(.failed(.nameTaken), 3...4) { $0.name = "a" }
        #expect(self.oracle([self.operation(.unknown, 1...2) { $0.name = "a" }, refused]).violation == nil)
        #expect(self.oracle([self.operation(.unknown, 1...2) { $0.name = "b" }, refused]).violation != nil)
        #expect(self.oracle([self.operation(.failed(.aborted), 1...2) { _ in }]).violation != nil)
    }

    @Test func `a redaction deletes what was written before it, and spares what follows a reactivation`() {
        let redaction = self.operation(.acknowledged, 3...4) { $0.redacts = self.user }
        let status: [(UInt64, Fact)] = [(3, Fact(.deactivated(self.user))), (6, Fact(.deactivated(self.user), false))]
        func verdict(_ message: WorkspaceHistory.Message) -> String? {
            let oracle: UseCaseOracle = self.oracle([redaction], implied: status, messages: [message])
            return oracle.violation ?? oracle.unfinishedWork { _ in [] }
        }
        #expect(verdict(self.message(at: 1, deletedAt: 5)) == nil)
        #expect(verdict(self.message(at: 7, deletedAt: nil)) == nil)
        #expect(verdict(self.message(at: 1, deletedAt: nil)) != nil)
        #expect(verdict(self.message(at: 7, deletedAt: 8)) != nil)
        #expect(self.oracle([redaction]).unfinishedWork { _ in ["profile"] } != nil)
    }

    @Test func `a scheduled message is posted once`() {
        let (once, twice): (Fact, Fact) = (Fact(.created("w1")), Fact(.created("w1"), "twice"))
        let schedule = self.operation(.acknowledged, 1...2) { $0.consequences = [once] }
        func verdict(_ changes: [(UInt64, Fact)]) -> String? {
            let oracle: UseCaseOracle = self.oracle([schedule], changes)
            return oracle.violation ?? oracle.unfinishedWork { _ in [] }
        }
        #expect(verdict([(5, once)]) == nil)
        #expect(verdict([]) != nil)
        #expect(verdict([(5, once), (6, twice)]) != nil)
    }
}
