import ChatMachine
import ClusterModel
import NIOCore
import Raft
import Testing

@testable import Replication
@testable import Routing

@Suite struct DirectoryLagTests {
    private func position(_ index: UInt64, incarnation: UInt32 = 0) -> DirectoryPosition {
        DirectoryPosition(GroupIncarnation(incarnation), LogIndex(index))
    }

    private func second(_ number: UInt64) -> NIODeadline { .uptimeNanoseconds(number * 1_000_000_000) }

    @Test func `a copy that follows a busy directory is never overdue`() {
        var lag = DirectoryLag()
        for step in UInt64(1)...100 {
            lag.learn(self.position(step), at: self.second(step))
            lag.applied(through: self.position(step - 1), at: self.second(step))
            #expect(lag.own < lag.known && lag.duration(at: self.second(step)) <= .seconds(1))
        }
    }

    @Test func `a missing position counts from when it was first heard of`() {
        var lag = DirectoryLag()
        lag.learn(self.position(5), at: self.second(1))
        lag.learn(self.position(9), at: self.second(3))
        lag.applied(through: self.position(4), at: self.second(4))
        #expect(lag.duration(at: self.second(6)) == .seconds(5))
        lag.applied(through: self.position(9), at: self.second(7))
        #expect(lag.own == lag.known && lag.duration(at: self.second(8)) == .zero)
    }

    @Test func `a position from before a forced quorum holds nothing up`() {
        var lag = DirectoryLag()
        lag.learn(self.position(900), at: self.second(1))
        lag.applied(through: self.position(7, incarnation: 1), at: self.second(2))
        lag.learn(self.position(950), at: self.second(3))
        #expect(lag.own == lag.known && lag.duration(at: self.second(9)) == .zero)
    }

    @Test func `the leader corrects what was known before the question, and nothing newer`() {
        var lag = DirectoryLag()
        lag.applied(through: self.position(7), at: self.second(1))
        lag.learn(self.position(900), at: self.second(1))
        lag.correct(to: self.position(7), knownAtQuestion: self.position(800), at: self.second(2))
        #expect(lag.known == self.position(900))
        lag.correct(to: self.position(7), knownAtQuestion: self.position(900), at: self.second(3))
        #expect(lag.known == self.position(7) && lag.duration(at: self.second(9)) == .zero)
    }

    @Test(arguments: [0, 2]) func `a heartbeat carries the position after its hashes`(count: Int) throws {
        let point = QuietPoint(leader: ReplicaID(1), term: Term(2), incarnation: .founding, index: LogIndex(3))
        for directory in [nil, self.position(7, incarnation: 1)] {
            let heartbeat = NodeHeartbeat(
                cluster: ClusterID(high: 1, low: 1), from: NodeID(high: 0, low: 1), to: NodeID(high: 0, low: 2),
                quiet: Array(repeating: QuietGroup(shard: .directory, point: point), count: count), disputed: [],
                stateHashes: Array(repeating: 9, count: count), directory: directory)
            #expect(try NodeHeartbeat(encoded: heartbeat.encoded) == heartbeat)
        }
    }
}
