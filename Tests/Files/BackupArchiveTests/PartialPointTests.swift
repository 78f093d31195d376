import ClusterModel
import Foundation
import Testing

@testable import BackupArchive

private let other: ShardID = ShardID(1)

extension ArchiveWriter {
    /// Begins a new chain of the shard.
    fileprivate func renew(_ shard: ShardID, at second: Int64) async throws -> ShardPoint {
        let bytes: [UInt8] = Array("base \(second)".utf8)
        let chain: Chain = try await self.shard(shard).uploadBase(
            snapshot(of: bytes, index: 0), incarnation: GroupIncarnation(9), at: moment(second), read: { _ in bytes })
        await self.shard(shard).adopt(chain)
        return ShardPoint(chain: chain, index: chain.lastIndex, stateHash: 7)
    }

    /// A point with new chains of the directory and, unless it is stopped, of the other shard.
    @discardableResult
    fileprivate func renewedPoint(at second: Int64, isStopped: Bool) async throws -> RestorePoint {
        var shards: [ShardPoint] = [try await self.renew(.directory, at: second)]
        if !isStopped { shards.append(try await self.renew(other, at: second)) }
        let previous: RestorePoint? = try await self.lastReadablePoint()
        return try await self.commit(
            shards, without: isStopped ? [other] : [], after: previous, at: moment(second), isAfterGap: false)
    }
}

@Suite struct PartialPointTests {
    private static let day: Int64 = 86_400
    private let test = TestArchive()

    private func requireObjects(at second: Int64) async throws {
        let point: RestorePoint = try await self.test.reader.point(at: moment(second))
        #expect(point.time == moment(second))
        for shard in point.shards { try await self.test.reader.requireObjects(of: shard.chain) }
    }

    @Test func `a stopped shard keeps its last state and that state's time, also with a new writer`() async throws {
        let first: ArchiveWriter = try await self.test.writer()
        let whole: RestorePoint = try await first.renewedPoint(at: 10, isStopped: false)
        try await first.renewedPoint(at: 20, isStopped: true)
        try await self.test.writer().renewedPoint(at: 30, isStopped: true)
        let point: RestorePoint = try await self.test.reader.point()
        #expect(point.stopped == [StoppedShard(shard: other, stateTime: moment(10))])
        #expect(point[other] == whole[other])
        #expect(point.stateTime(of: .directory) == moment(30))
        #expect(point.shardCount == 2)
    }

    @Test func `a stopped shard keeps an earlier state if the last point is damaged`() async throws {
        let first: ArchiveWriter = try await self.test.writer()
        let whole: RestorePoint = try await first.renewedPoint(at: 10, isStopped: false)
        try await first.renewedPoint(at: 20, isStopped: false)
        let newest: String = try #require(try self.test.paths("/points/").first)
        try flipBit(newest)
        let point: RestorePoint = try await self.test.writer().renewedPoint(at: 30, isStopped: true)
        #expect(point.stopped == [StoppedShard(shard: other, stateTime: moment(10))])
        #expect(point[other] == whole[other])
    }

    @Test func `a shard that was never copied has no state in the point`() async throws {
        try await self.test.writer().renewedPoint(at: 10, isStopped: true)
        let point: RestorePoint = try await self.test.reader.point()
        #expect(point.stopped == [StoppedShard(shard: other, stateTime: nil)])
        #expect(point[other] == nil)
        #expect(point.shardCount == 2)
    }

    @Test func `no point can do without the directory`() async throws {
        let writer: ArchiveWriter = try await self.test.writer()
        let whole: RestorePoint = try await writer.renewedPoint(at: 10, isStopped: false)
        await #expect(throws: ArchiveError.self) {
            try await writer.commit(
                [whole.shards[1]], without: [.directory], after: whole, at: moment(20), isAfterGap: false)
        }
    }

    @Test func `partial points have ranges of their own, and names that earlier releases skip`() async throws {
        let writer: ArchiveWriter = try await self.test.writer()
        for second: Int64 in [10, 20, 30, 40] {
            try await writer.renewedPoint(at: second, isStopped: second == 20 || second == 30)
        }
        let expected: [PointRange] = [
            PointRange(from: moment(10), to: moment(10), count: 1),
            PointRange(from: moment(20), to: moment(30), count: 2, isPartial: true),
            PointRange(from: moment(40), to: moment(40), count: 1),
        ]
        #expect(try await self.test.reader.ranges() == expected)
        #expect(try await self.test.reader.wholePointTimes() == [moment(10), moment(40)])
        // Those releases accept only names with two fields. The newest point is first.
        let fieldCounts: [Int] = try self.test.paths("/points/").map { ObjectNames.fields($0).count }
        #expect(fieldCounts == [2, 3, 3, 2])
    }

    @Test func `the last whole point and the stopped shard's state stay until the shard is back`() async throws {
        let writer: ArchiveWriter = try await self.test.writer()
        for second: Int64 in [10, 20, 30, 40] { try await writer.renewedPoint(at: second, isStopped: second > 20) }
        let horizon = PointName(time: moment(9_000), rangeStart: .zero)
        _ = try await writer.expire(before: horizon) { shard in
            #expect(shard == .directory, "a stopped shard cannot list its files")
            return []
        }
        #expect(try await self.test.reader.pointTimes() == [moment(20), moment(40)])
        for second: Int64 in [20, 40] { try await self.requireObjects(at: second) }
        #expect(try self.test.paths("/bases/0000/").count == 4)

        try await writer.renewedPoint(at: 50, isStopped: false)
        try await writer.expire(through: 9_000)
        #expect(try await self.test.reader.pointTimes() == [moment(50)])
        #expect(try self.test.paths("/bases/").count == 4)
    }

    @Test func `a day that ends with a partial point also keeps its last whole one`() async throws {
        let writer: ArchiveWriter = try await self.test.writer()
        try await writer.renewedPoint(at: 10, isStopped: false)
        try await writer.renewedPoint(at: 20, isStopped: false)
        try await writer.renewedPoint(at: 30, isStopped: true)
        try await writer.renewedPoint(at: Self.day, isStopped: false)
        let horizon = PointName(time: moment(Self.day), rangeStart: moment(Self.day))
        _ = try await writer.expire(before: horizon, retention: LongRetention(days: 3)) { _ in [] }
        #expect(try await self.test.reader.pointTimes() == [moment(20), moment(30), moment(Self.day)])
        for second: Int64 in [20, 30] { try await self.requireObjects(at: second) }
    }

    @Test func `a chain stays if the oldest points lack its shard`() async throws {
        let writer: ArchiveWriter = try await self.test.writer()
        for second: Int64 in 1...20 { try await writer.renewedPoint(at: second, isStopped: second <= 18) }
        try await writer.expire(through: 1)
        try await self.requireObjects(at: 19)
    }

    @Test func `a partial point's chain stays if the oldest points lack its shard`() async throws {
        let writer: ArchiveWriter = try await self.test.writer()
        let all: [ShardID] = [.directory, other, ShardID(2)]
        for second: Int64 in 1...19 {
            var stopped: Set<ShardID> = []
            if second <= 17 { stopped.insert(second == 17 ? all[2] : other) }
            var shards: [ShardPoint] = []
            for shard in all where !stopped.contains(shard) { shards.append(try await writer.renew(shard, at: second)) }
            let previous: RestorePoint? = await writer.lastPoint
            _ = try await writer.commit(
                shards, without: stopped, after: previous, at: moment(second), isAfterGap: false)
        }
        try await writer.expire(through: 1)
        try await self.requireObjects(at: 17)
    }
}
