// Bounds the reads that a caller waits for. A read without a deadline, such as one for a feed, is never refused here.

import ChatMachine
import ClusterModel
import NIOCore
import Projections
import Synchronization

/// Counts the reads that wait for the reader threads, and those that were given up. Any thread.
final class ReadQueues: Sendable {
    /// Half of a caller's time, because the wait is an estimate.
    static let waitMax: Duration = .milliseconds(1_500)
    /// For the reader threads, and for the queues of each replica.
    static let readsMax: Int = 8_192

    let waiting: Atomic<Int> = Atomic(0)
    let refused: Atomic<UInt64> = Atomic(0)
    let expired: Atomic<UInt64> = Atomic(0)
}

extension ReplicationHost {
    package var readsRefused: UInt64 { self.readQueues.refused.load(ordering: .relaxed) }
    package var readsExpired: UInt64 { self.readQueues.expired.load(ordering: .relaxed) }
    /// On the loop.
    package var lacksProcessors: Bool { self.pressure.isShort }

    /// On the loop. Whether a read of this shard that has timed out was waiting behind other reads.
    package func hasReadBacklog(in shard: ShardID) -> Bool {
        self.replicas[Int(shard.rawValue)]?.fileWatch.isSlow == false
            && self.readerPool.expectedWait(in: .file(shard)) > ReadQueues.waitMax / 2
    }

    /// Any thread. It counts the read, which the caller must then drop.
    func hasExpired(_ deadline: NIODeadline?) -> Bool {
        guard let deadline, self.loop.now >= deadline else { return false }
        self.readQueues.expired.add(1, ordering: .relaxed)
        return true
    }
}

extension ShardReplica {
    /// Completes the read and returns false if too many wait for a quorum, an entry, rows or a page.
    func admits(_ read: PendingRead) -> Bool {
        let forQuorum = self.queuedReads.count + self.readsByToken.count
        guard read.deadline != nil, forQuorum + self.readsAwaitingFile >= ReadQueues.readsMax else { return true }
        self.refuse(read)
        return false
    }

    /// Reads the rows on a reader thread, unless the caller would have left by then.
    func readRows(_ request: HistoryRequest, for read: PendingRead) {
        let (host, projection, deadline) = (self.host, self.projection, read.deadline)
        if host.hasExpired(deadline) { return read.complete(.unavailable) }
        if let deadline, !self.canStartRead(before: deadline) { return self.refuse(read) }
        host.readProjection(
            of: self, { host.hasExpired(deadline) ? .unavailable : .answer(try projection.answer(request)) },
            read.complete)
    }

    private func canStartRead(before deadline: NIODeadline) -> Bool {
        // A read that has used up its time elsewhere, as in an election, is no sign of an overload.
        let left = max(Duration.nanoseconds((deadline - self.host.loop.now).nanoseconds), .seconds(1))
        return self.host.readQueues.waiting.load(ordering: .relaxed) < ReadQueues.readsMax
            && self.host.readerPool.expectedWait(in: .file(self.shard)) <= min(left * 0.75, ReadQueues.waitMax)
    }

    private func refuse(_ read: PendingRead) {
        // A slow file has its own report, and another replica may take over.
        guard !self.fileWatch.isSlow else { return read.complete(.unavailable) }
        self.host.readQueues.refused.add(1, ordering: .relaxed)
        read.complete(.overloaded)
    }
}
