import ChatModel
import ClusterModel
import MemoryProjection
import Testing

@testable import ChatMachine

@Suite struct SettledEntriesTests {
    private func rig(entries: Int) -> Rig {
        var rig = InboxTests.rig()
        for _ in 0..<entries { InboxTests.tell(&rig, [ada]) }
        return rig
    }

    private func open(_ rig: Rig) throws -> [UInt64]? {
        let answer: QueryAnswer =
            switch rig.answer(ListOpenNotifications(user(ada))) {
            case .answer(let given): given
            case .needsHistory(let request): try rig.rows.answer(request)
            }
        return ListOpenNotifications.result.unwrap(answer)?.records.map(\.number)
    }

    @Test func `settled entries are skipped in any order of counts, and are not marked as read`() throws {
        var rig = self.rig(entries: 6)
        rig.apply(SettleNotifications(user(ada), [4, 5, 7], generation: 0))
        rig.apply(SettleNotifications(user(ada), [1, 2], generation: 0))
        rig.apply(SettleNotifications(user(ada), [1, 2], generation: 0))
        #expect(rig.effects.changes.isEmpty)
        InboxTests.tell(&rig, [ada])
        #expect(try self.open(rig) == [7, 6, 3])
        #expect(try InboxTests.list(rig).unread == 7)
        #expect(try rig.restored() == rig.machine)
    }

    @Test func `an inbox without open entries is counted without the disk`() {
        var rig = self.rig(entries: 3)
        rig.apply(SettleNotifications(user(ada), [1, 3], generation: 0))
        rig.apply(ReadNotifications(user(ada), [2], through: nil))
        if case .needsHistory = rig.answer(ListOpenNotifications(user(ada))) { Issue.record("It reads rows.") }
    }

    @Test(arguments: [[], [1]] as [[UInt64]])
    func `a count from before a marker moved back settles nothing`(settled: [UInt64]) throws {
        var rig = self.rig(entries: 3)
        rig.apply(SettleNotifications(user(ada), settled, generation: 0))
        rig.receive(.reopenInbox(user(ada)), for: .user(user(ada)))
        #expect(rig.effects.notices.count == settled.count)
        rig.apply(SettleNotifications(user(ada), [1, 2], generation: 0))
        #expect(try self.open(rig) == [3, 2, 1])
        rig.apply(SettleNotifications(user(ada), [2], generation: 1))
        #expect(try self.open(rig) == [3, 1])
    }

    @Test func `the open entries are what sets would give, also when old ones are dropped or spared`() throws {
        var random = SeededGenerator(seed: 7)
        var (inbox, unread, settled) = (Inbox(), Set<UInt64>(), Set<UInt64>())
        for round in 0..<60 {
            for _ in 0..<50 {
                let (number, dropped) = inbox.append(isBulk: random.next() % 3 == 0)
                unread.insert(number)
                unread.subtract(dropped)
            }
            let read = random.next() % inbox.next
            if inbox.read(read) { unread.remove(read) }
            let found = Set((0..<100).map { _ in random.next() % inbox.next })
            _ = inbox.settle(found, generation: inbox.settled?.generation ?? 0)
            settled.formUnion(found)
            if round == 40, inbox.reopen() { settled = [] }
            #expect(inbox.open == unread.subtracting(settled).sorted())
            #expect(try Inbox(encoded: inbox.encoded) == inbox)
        }
    }
}
