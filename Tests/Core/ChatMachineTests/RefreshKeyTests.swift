import ChatModel
import ClusterModel
import Testing

@testable import ChatMachine

@Suite struct RefreshKeyTests {
    @discardableResult
    private func refresh(_ generation: UInt64, key: UInt64?, in rig: inout Rig) -> CommandResult {
        var command = RotateSession(user(ada), session(1), generation: generation)
        command.key = key
        return rig.apply(command)
    }

    private func isSignedIn(_ rig: Rig) -> Bool {
        rig.answer(GetSession(user(ada), session(1))) != .answer(.refused(.sessionEnded))
    }

    @Test func `a retry with its key gets the successor until that is used`() {
        var rig = UserTests.rig()
        let first = self.refresh(1, key: 11, in: &rig)
        rig.pass(milliseconds: 3_600_000)
        let retry = self.refresh(1, key: 11, in: &rig)
        #expect(retry == first && first != .refused(.sessionEnded))
        self.refresh(2, key: nil, in: &rig)
        let late = self.refresh(1, key: 11, in: &rig)
        #expect(late == .refused(.sessionEnded) && self.isSignedIn(rig))
    }

    @Test func `a late retry ends nothing, also after a restart and many refreshes`() throws {
        var rig = UserTests.rig()
        let count = UInt64(RefreshKeys.countMax)
        for generation in 1...count { self.refresh(generation, key: 100 + generation, in: &rig) }
        rig.machine = try rig.restored()
        rig.pass(milliseconds: 60_000)
        for generation in 1..<count {
            let late = self.refresh(generation, key: 100 + generation, in: &rig)
            #expect(late == .refused(.sessionEnded))
        }
        #expect(self.isSignedIn(rig) && rig.machine.outbox.isEmpty)
    }

    @Test(arguments: [nil, 12, 11 + 0x1_0000] as [UInt64?])
    func `a used token without its key ends the session`(key: UInt64?) {
        var rig = UserTests.rig()
        self.refresh(1, key: 11, in: &rig)
        rig.pass(milliseconds: 10_001)
        let reuse = self.refresh(1, key: key, in: &rig)
        #expect(reuse == .refused(.sessionEnded) && !self.isSignedIn(rig))
    }

    @Test func `a key counts only for the token that it was first sent with`() {
        var rig = UserTests.rig()
        self.refresh(1, key: nil, in: &rig)
        self.refresh(2, key: 11, in: &rig)
        self.refresh(1, key: 11, in: &rig)
        #expect(!self.isSignedIn(rig))
    }

    @Test func `an ended session is pending until the directory confirms its revocation`() throws {
        var rig = UserTests.rig()
        func pending(of person: UInt64) -> [SessionID]? {
            guard case .answer(let answer) = rig.answer(ListPendingRevocations(user(person))) else { return nil }
            return ListPendingRevocations.result.unwrap(answer)
        }
        rig.apply(EndSession(user(ada), session(1)))
        #expect(pending(of: ada) == [session(1)])
        #expect(pending(of: grace) == [])
        let position = try #require(rig.machine.outbox.last?.position)
        rig.apply(OutboxDelivered(target: .directory, through: position))
        #expect(pending(of: ada) == [])
    }
}
