import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Testing

@testable import Simulation

@Suite struct CommandLedgerTests {
    private let command: any Command = EndSession(UserID(high: 1, low: 1), SessionID(high: 1, low: 1))

    private func ledger() -> CommandLedger {
        var ledger = CommandLedger()
        ledger.submitted(self.command, isPromised: true)
        return ledger
    }

    @Test func `a command may land once after an unknown outcome`() {
        var ledger: CommandLedger = self.ledger()
        let verdicts: [String?] = [
            ledger.answered(self.command, .failure(.outcomeUnknown)), ledger.applied(self.command),
            ledger.applied(self.command),
        ]
        #expect(verdicts.map { $0 != nil } == [false, false, true])
    }

    @Test(
        arguments: [.success(.done), .success(.refused(.notFound)), .failure(.overloaded)]
            as [Result<CommandResult, ServiceError>])
    func `a command may not land after any other answer`(answer: Result<CommandResult, ServiceError>) {
        var ledger: CommandLedger = self.ledger()
        let verdicts: [String?] = [ledger.answered(self.command, answer), ledger.applied(self.command)]
        #expect(verdicts.map { $0 != nil } == [false, true])
    }

    @Test func `a command that was applied may not be answered with an error`() {
        var ledger: CommandLedger = self.ledger()
        let verdicts: [String?] = [ledger.applied(self.command), ledger.answered(self.command, .failure(.overloaded))]
        #expect(verdicts.map { $0 != nil } == [false, true])
    }
}
