import ChatMachine
import ChatModel
import ClusterModel
import Placement
import Raft
import Testing

@testable import Replication

@Suite struct RepairReplayTests {
    private let channel = ChannelID(high: 7, low: 8)
    private let alice = Principal(user: UserID(high: 1, low: 1), role: .member, session: SessionID(high: 1, low: 1))

    private func entry(_ command: any Command, ticket number: UInt64) -> [UInt8] {
        let ticket = Ticket(sender: NodeID(high: 0, low: 1), run: TicketRun(rawValue: 5), number: number, floor: 0)
        let logged = LoggedCommand(at: Timestamp(milliseconds: 1_750_000_000_000), command: command, rules: .sixth)
        var batch = LoggedBatch(reservingCapacity: 0)
        let isTaken: Bool = batch.append(.command(logged), ticket: ticket, bytesMax: .max)
        #expect(isTaken)
        return batch.bytes
    }

    @Test func `a repaired file skips second copies, and has the rows and the hash of a replica`() throws {
        let new = NewChannel(id: self.channel, name: "cellar", folded: "cellar", type: .private, topic: "")
        let content = MessageContent(text: "once", clientID: nil, thread: nil)
        let creation: [UInt8] = self.entry(CreateNamedChannel(new, by: self.alice), ticket: 0)
        let post: [UInt8] = self.entry(PostMessage(self.channel, content, by: self.alice, nil), ticket: 1)
        var replica = ShardMachine(shard: ShardID(1), map: ShardMap(shardCount: 1))
        var repaired: ShardMachine = replica
        var (applied, replayed) = (ApplyEffects(), ApplyEffects())
        var index: LogIndex = .zero
        for bytes in [creation, post, post] {
            index = index.next()
            let places: [Range<Int>] = try replica.admitted(bytes, at: index, into: &applied)
            for place in places { _ = try replica.apply(encoded: bytes, in: place, at: index, into: &applied) }
            try repaired.replay(Entry(index: index, term: Term(1), payload: .command(bytes)), into: &replayed)
        }
        #expect(repaired.head(of: self.channel) == 2)
        #expect(repaired.stateHash == replica.stateHash)
        #expect(replayed.changes == applied.changes)
    }
}
