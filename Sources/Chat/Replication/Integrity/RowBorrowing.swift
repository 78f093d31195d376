import ClusterModel
import Logging
import NIOCore
import Projections
import Raft

/// One attempt to fill the holes of a damaged file with other replicas' rows, a span at a time.
///
/// On the host's loop only. Its pending work and timers keep it alive.
final class RowBorrowing {
    private struct Request {
        let number: Int
        let span: RowSpan
        /// The first one was asked. The others are next.
        let lenders: [Replica]
    }

    private enum Failure {
        /// Another attempt with the lenders that have responded would end the same way.
        case lasting
        case readError
        case passing
    }

    private static let repeatSeconds: Int64 = 2
    private static let sendsMax: Int = 5

    private let host: ReplicationHost
    private let replica: ShardReplica
    private let folder: ShardFolder
    private let generation: UInt64
    private let incarnation: GroupIncarnation
    private let mayLeaveGaps: Bool
    /// Read errors have lasted so long that they count as damage.
    private let acceptsReadErrors: Bool
    private let done: (RepairOutcome) -> Void
    /// Without those that have stayed silent.
    private var lenders: [Replica]
    private var copy: MergedCopy?
    /// The last one is being filled.
    private var holes: [MergedCopy.Hole] = []
    private var hasListedEvents: Bool = false
    private var unfilled: [MergedCopy.Hole] = []
    private var filledCount: Int = 0
    private var request: Request?
    private var requestCount: Int = 0

    /// - Parameter done: runs once. It gets `.ready` only while the replica can use the file.
    init(
        for replica: ShardReplica, in folder: ShardFolder, from lenders: [Replica], mayLeaveGaps: Bool,
        _ done: @escaping (RepairOutcome) -> Void
    ) {
        self.host = replica.host
        self.replica = replica
        self.folder = folder
        self.generation = replica.generation
        self.incarnation = replica.raft.incarnation
        self.mayLeaveGaps = mayLeaveGaps
        self.acceptsReadErrors = replica.damage?.borrowing.hasLastingReadErrors(at: replica.host.milliseconds) == true
        self.done = done
        self.lenders = lenders
    }

    func begin() {
        let (folder, shard): (ShardFolder, ShardID) = (self.folder, self.replica.shard)
        self.run { () throws(ProjectionError) -> MergedCopy in
            try folder.beginMerge(of: shard)
        } _: { (copy: MergedCopy) in
            guard self.replica.raft.baseIndex <= copy.index, copy.index <= self.replica.syncedIndex else {
                return self.fail(.lasting, "the log does not continue the file")
            }
            (self.copy, self.holes) = (copy, copy.holes)
            self.fillNextHole(of: copy)
        }
    }

    private func fillNextHole(of copy: MergedCopy) {
        if let hole = self.holes.last { return self.ask(self.lenders, for: hole.span) }
        guard !self.hasListedEvents else { return self.finish(copy) }
        self.run { () throws(ProjectionError) -> [MergedCopy.Hole] in
            try copy.missingEvents()
        } _: { (holes: [MergedCopy.Hole]) in
            (self.holes, self.hasListedEvents) = (holes, true)
            self.fillNextHole(of: copy)
        }
    }

    // MARK: Asking

    private func ask(_ lenders: [Replica], for span: RowSpan, sends: Int = 1) {
        guard self.isWanted else { return self.end(.waiting) }
        guard let lender = lenders.first else { return self.leaveHole() }
        self.requestCount += 1
        let number: Int = self.requestCount
        self.request = Request(number: number, span: span, lenders: lenders)
        let own: Replica = Replica(id: self.replica.raft.id, node: self.host.node)
        self.host.post(.rowsWanted(span, self.incarnation), of: self.replica.shard, from: own, to: lender)
        self.schedule(in: TimeAmount.seconds(Self.repeatSeconds)) {
            guard self.request?.number == number else { return }
            self.request = nil
            guard sends >= Self.sendsMax else { return self.ask(lenders, for: span, sends: sends + 1) }
            self.lenders.removeAll { $0 == lender }
            self.ask(Array(lenders.dropFirst()), for: span)
        }
    }

    /// A late response is as good as a new one, because it says at which indexes its rows are right.
    func received(_ lent: LentRows?, for span: RowSpan, from lender: Replica) {
        guard let copy = self.copy, let request = self.request, request.span == span, request.lenders.first == lender
        else { return }
        self.request = nil
        let others: [Replica] = Array(request.lenders.dropFirst())
        guard let lent else { return self.ask(others, for: span) }
        let projection: any ReplicaProjection = self.replica.projection
        self.run { () throws(ProjectionError) -> Bool in
            try copy.take(lent, for: span, projection.changes)
        } _: { (isTaken: Bool) in
            guard isTaken else { return self.ask(others, for: span) }
            if let rest = lent.rest(of: span) { return self.ask(self.lenders, for: rest) }
            self.holes.removeLast()
            self.filledCount += 1
            self.fillNextHole(of: copy)
        }
    }

    private func leaveHole() {
        guard let copy = self.copy, let hole = self.holes.popLast(), hole.mayStay else {
            return self.failForLackOfRows()
        }
        self.unfilled.append(hole)
        // Later, so that many holes without a lender do not nest their calls.
        self.schedule(in: TimeAmount.milliseconds(0)) { self.fillNextHole(of: copy) }
    }

    // MARK: Ending

    private func finish(_ copy: MergedCopy) {
        guard self.isWanted else { return self.end(.waiting) }
        guard self.unfilled.isEmpty || self.filledCount > 0 else { return self.failForLackOfRows() }
        guard !self.replica.isProjecting else {
            return self.schedule(in: TimeAmount.milliseconds(100)) { self.finish(copy) }
        }
        let (unfilled, plan): ([MergedCopy.Hole], SalvagePlan) = (self.unfilled, self.replica.salvagePlan)
        let (folder, shard): (ShardFolder, ShardID) = (self.folder, self.replica.shard)
        self.run { () throws(ProjectionError) -> SalvageResult in
            let salvaged: SalvageResult = try copy.finish(leaving: unfilled, plan)
            try folder.removeMerged(shard)
            return salvaged
        } _: { (salvaged: SalvageResult) in
            if !salvaged.gaps.isEmpty {
                let known: FileGaps = self.replica.damage?.gaps ?? self.replica.gaps
                guard salvaged.gaps.summary != known.summary else { return self.failForLackOfRows() }
                guard !salvaged.hasMetReadError else { return self.fail(.passing, "cannot read the merged copy") }
                guard !copy.hasMetReadError || self.acceptsReadErrors else {
                    return self.fail(.readError, "the disk reports a read error")
                }
                guard !salvaged.wasOvertaken else { return self.fail(.passing, "the file has changed meanwhile") }
                guard self.mayLeaveGaps else { return self.fail(.passing, "another source may have all of them") }
                // If the replay needs one of them, the file is never adopted, and an operator must still be able to give them up.
                self.replica.damage?.gaps = salvaged.gaps
            }
            self.host.logger.notice(
                "Copied a damaged file's missing rows from other replicas",
                metadata: ["shard": "\(shard)", "ranges": "\(self.filledCount)"])
            if salvaged.gaps.isEmpty { self.host.askForScrub(of: self.replica) }
            self.done(.ready(.salvage))
        }
    }

    private func failForLackOfRows() {
        let failure: Failure = self.copy?.hasMetReadError == true ? .readError : .lasting
        self.fail(failure, "no replica that responds has them as of this file's log index")
    }

    private func fail(_ failure: Failure, _ reason: String) {
        let now: UInt64 = self.host.milliseconds
        let responding: Set<ReplicaID> = Set(self.lenders.map(\.id))
        switch failure {
        case .passing: break
        case .readError where !self.acceptsReadErrors: self.replica.damage?.borrowing.metReadError(at: now)
        case .readError, .lasting: self.replica.damage?.borrowing.foundUseless(responding)
        }
        self.host.logger.warning(
            "Cannot get a damaged file's missing rows from other replicas",
            metadata: ["shard": "\(self.replica.shard)", "reason": "\(reason)"])
        self.end(.useless())
    }

    /// The files go first, or the next source could take one of them for its own.
    private func end(_ outcome: RepairOutcome) {
        let (folder, shard): (ShardFolder, ShardID) = (self.folder, self.replica.shard)
        self.host.run(on: self.host.bulkPool, for: shard) { () throws(ProjectionError) -> Void in
            try folder.removeSalvaged(shard)
            try folder.removeMerged(shard)
        } _: { (result: Result<Void, ProjectionError>) in
            guard case .failure(let error) = result else { return self.done(outcome) }
            self.done(.failed(error))
        }
    }

    // MARK: Steps

    private var isWanted: Bool {
        guard let damage = self.replica.damage, damage.givenUpAt == nil, !damage.note.isDiverged else { return false }
        return self.replica.generation == self.generation && self.replica.raft.incarnation == self.incarnation
            && !self.replica.isLeaving
    }

    /// Ends the attempt instead of calling `next` if the work fails, or if the replica has changed meanwhile.
    private func run<Value: Sendable>(
        _ work: @escaping @Sendable () throws(ProjectionError) -> Value, _ next: @escaping (Value) -> Void
    ) {
        self.host.run(on: self.host.bulkPool, for: self.replica.shard, work) {
            (result: Result<Value, ProjectionError>) in
            guard self.isWanted else { return self.end(.waiting) }
            switch result {
            case .success(let value): next(value)
            case .failure(let error):
                // The salvage that follows needs less space, and finds out whether a read error lasts.
                guard let detail = error.damage else { return self.fail(.passing, "\(error)") }
                self.fail(error.isReadError ? .readError : .lasting, detail)
            }
        }
    }

    private func schedule(in delay: TimeAmount, _ work: @escaping () -> Void) {
        let (host, box): (ReplicationHost, LoopBox<() -> Void>) = (self.host, LoopBox(work))
        host.loop.scheduleTask(in: delay) { () -> Void in
            if !host.isStopped { box.value() }
        }
    }
}
