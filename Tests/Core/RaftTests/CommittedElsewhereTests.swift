import ClusterModel
import Raft
import Testing

@Suite struct `A replica without a leader` {
    /// The third voter led first, and has an entry that nobody else got. The others have committed two since.
    private func diverged() -> (group: Group, entries: [Entry]) {
        var group = Group(voters: 3)
        group.elect(3)
        group.isolated = [ReplicaID(3)]
        group.propose(3, "lost")
        group.settle()
        group.tick(100)
        let leader: UInt64 = group.leaders.first ?? 1
        for text in ["one", "two"] { group.propose(leader, text) }
        group.settle()
        return (group, group.committed[ReplicaID(leader)] ?? [])
    }

    @Test func `takes committed entries from a peer, in place of its own uncommitted ones`() {
        let (start, entries) = self.diverged()
        var group = start
        for _ in 0..<2 { group.step(3, .committedElsewhere(entries, .founding, start[1].term)) }
        #expect(group.texts(3) == ["one", "two"])
        #expect(group[3].term == group[1].term && group[3].lastIndex == group[1].lastIndex)
        group.isolated = []
        group.tick(10)
        group.propose(group.leaders.first ?? 1, "three")
        group.tick(4)
        #expect(group.texts(3) == ["one", "two", "three"])
    }

    @Test func `takes the peer's term, although the entries are older`() {
        let (start, entries) = self.diverged()
        var group = start
        let later = start[1].term.next().next()
        group.step(3, .committedElsewhere(entries, .founding, later))
        #expect(group[3].term == later && group.texts(3) == ["one", "two"])
    }

    @Test func `ignores a term that no replica can have`() {
        let (start, entries) = self.diverged()
        var group = start
        group.step(3, .committedElsewhere(entries, .founding, Term(UInt64.max)))
        #expect(group[3].term == start[3].term && group.texts(3).isEmpty)
    }

    @Test func `ignores entries after a gap, and those of another incarnation`() {
        let (start, entries) = self.diverged()
        var group = start
        let before = group[3].commitIndex
        group.step(3, .committedElsewhere(Array(entries.suffix(1)), .founding, start[1].term))
        group.step(3, .committedElsewhere(entries, GroupIncarnation(1), start[1].term))
        #expect(entries.count > 2 && group[3].commitIndex == before && group.texts(3).isEmpty)
    }
}
