import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Logging
import NIOCore
import Placement
import Replication
import Routing
import Telemetry

/// Looks through the files that have arrived in a shard. Nobody may download one before.
///
/// The next leader begins anew with what the log does not know: looking through a file twice gives the same.
///
/// `@unchecked Sendable`: its state is used only on the replication loop.
package final class FileDuty: LeaderDuty, @unchecked Sendable {
    private let inspector: any FileInspecting
    /// On the loop, as all that is not a constant.
    private var open: Set<FileID> = []
    /// Files that were tried in vain.
    var attempts: [FileID: Attempts] = [:]
    private(set) var counts = FileInspectionCounts()
    /// While the scanner does not answer, no file is tried.
    private var scannerPause: GrowingPause?

    /// Each has some chunks in memory. Previews have a lower bound of their own.
    private static let openMax = 8
    /// With the pauses between them they take two minutes.
    static let refusalsMax = 8
    package let ticksBetweenLooks: UInt64 = 2

    struct Attempts {
        var pause: GrowingPause
        /// How often the scanner has refused the file.
        var refusals = 0
    }

    package init(inspector: any FileInspecting) { self.inspector = inspector }

    package func look(at shard: ShardID, for router: ShardRouter) {
        guard self.open.count < Self.openMax else { return }
        let now = router.now
        if let pause = self.scannerPause, now < pause.end { return }
        for file in router.host.filesToInspect(in: shard) where !self.open.contains(file) {
            if let tried = self.attempts[file], now < tried.pause.end { continue }
            self.begin(file, router)
            guard self.open.count < Self.openMax else { return }
        }
        // Every file whose pause is over has begun. The others were removed meanwhile.
        self.forget { $0.shard == shard && now >= $1.pause.end && !self.open.contains($0) }
    }

    package func leave(_ shard: ShardID) { self.forget { file, _ in file.shard == shard } }

    package func metrics(for router: ShardRouter) -> [Metrics.Reading] {
        let host = router.host
        let waiting = host.shardMap.shardsAndDirectory.reduce(0) { $0 + host.filesToInspect(in: $1).count }
        return self.counts.readings(waiting: waiting)
    }

    /// On the loop.
    package func isWaitingForScanner(_ router: ShardRouter) -> Bool {
        let host = router.host
        return self.counts.isScannerDown
            && host.shardMap.shardsAndDirectory.contains { !host.filesToInspect(in: $0).isEmpty }
    }

    private func forget(_ isOver: (FileID, Attempts) -> Bool) {
        guard !self.attempts.isEmpty else { return }
        self.attempts = self.attempts.filter { !isOver($0.key, $0.value) }
    }

    private func begin(_ file: FileID, _ router: ShardRouter) {
        self.open.insert(file)
        let isLast = (self.attempts[file]?.refusals ?? 0) + 1 >= Self.refusalsMax
        Task {
            let result = await self.inspect(file, isLast: isLast, router)
            router.loop.execute {
                self.open.remove(file)
                self.ended(file, result, router)
                // What waits need not wait for the next look.
                if router.host.isLeader(of: file.shard) { self.look(at: file.shard, for: router) }
            }
        }
    }

    private func ended(_ file: FileID, _ result: Result<FileFinding?, InspectionFailure>, _ router: ShardRouter) {
        let now = router.now
        switch result {
        case .success(let finding):
            self.attempts[file] = nil
            guard let finding else { return }
            self.counts.count(finding)
            self.scannerAnswered(router)
        case .failure(.bytes(let error)): self.failed(file, "\(error)", at: now, router)
        case .failure(.refused(let reason)):
            self.failed(file, reason, at: now, router)
            self.attempts[file]?.refusals += 1
            self.scannerAnswered(router)
        case .failure(.scanner(let reason)):
            if self.scannerPause == nil {
                router.logger.warning(
                    "Virus scanner unavailable; uploads are waiting", metadata: ["reason": "\(reason)"])
            }
            self.scannerPause = self.scannerPause ?? GrowingPause(now)
            self.scannerPause?.grow(at: now)
            self.counts.isScannerDown = true
        }
    }

    private func scannerAnswered(_ router: ShardRouter) {
        if self.scannerPause != nil { router.logger.info("Virus scanner is available again") }
        self.scannerPause = nil
        self.counts.isScannerDown = false
    }

    private func failed(_ file: FileID, _ reason: String, at now: Timestamp, _ router: ShardRouter) {
        if self.attempts[file] == nil {
            router.logger.warning(
                "File scan failed and will be retried", metadata: ["file": "\(file)", "error": "\(reason)"])
        }
        self.attempts[file, default: Attempts(pause: GrowingPause(now))].pause.grow(at: now)
    }

    // MARK: Off the loop

    /// - Returns: nil where the file was gone or settled meanwhile.
    private func inspect(
        _ file: FileID, isLast: Bool, _ router: ShardRouter
    ) async -> Result<FileFinding?, InspectionFailure> {
        do throws(ServiceError) {
            let (record, pieces) = try await router.answer(GetKeptFile(file, for: nil), consistency: .local)
            guard record.state == .scanning else { return .success(nil) }
            let finding: FileFinding
            do throws(InspectionFailure) {
                finding = try await self.inspector.inspect(record, pieces)
            } catch {
                guard isLast, case .refused(let reason) = error else { return .failure(error) }
                finding = .unscanned(reason: reason)
            }
            try await self.settle(record, finding, router)
            return .success(finding)
        } catch {
            return error == .refused(.notFound) ? .success(nil) : .failure(.bytes(error))
        }
    }

    private func settle(
        _ file: FileRecord, _ finding: FileFinding, _ router: ShardRouter
    ) async throws(ServiceError) {
        switch finding {
        case .clean(let clean):
            if clean.isTooLargeToScan {
                router.logger.notice(
                    "File exceeds the virus scanner's size limit and was accepted unscanned",
                    metadata: ["file": "\(file.id)", "size": "\(file.size)"])
            }
            var command = SettleFile(
                file.id, .clean, sha256: clean.sha256, preview: clean.preview, changed: clean.changed)
            command.isTooLargeToScan = clean.isTooLargeToScan && router.directory.registry.activeVersion >= .seventh
            _ = try await router.perform(command)
        case .infected(let signature):
            _ = try await router.perform(SettleFile(file.id, .infected))
            try await self.note("file.infected", file, AuditDetail(name: "signature", value: signature), router)
        case .unscanned(let reason):
            _ = try await router.perform(SettleFile(file.id, .unscanned))
            try await self.note("file.unscanned", file, AuditDetail(name: "reason", value: reason), router)
        }
    }

    private func note(
        _ action: String, _ file: FileRecord, _ detail: AuditDetail, _ router: ShardRouter
    ) async throws(ServiceError) {
        let short = AuditDetail(name: detail.name, value: detail.value.prefix(bytes: Self.detailBytesMax))
        _ = try await router.perform(
            RecordAudit(
                AuditNote(
                    actor: nil, action: action, target: "\(file.id)",
                    details: [short, AuditDetail(name: "user_id", value: "\(file.uploader)")],
                    at: router.now)))
    }

    private static let detailBytesMax = 200
}

/// The time until something is tried again: a second, and then twice as long each time, up to a limit.
struct GrowingPause: Hashable {
    private(set) var end: Timestamp
    private var milliseconds: Int64 = 1_000

    private let millisecondsMax: Int64

    init(_ now: Timestamp, millisecondsMax: Int64 = 60_000) {
        self.end = now
        self.millisecondsMax = millisecondsMax
    }

    func isOver(at now: Timestamp) -> Bool { now >= self.end }

    /// Several attempts that began together count once.
    mutating func grow(at now: Timestamp) {
        guard now >= self.end else { return }
        self.end = now.advanced(byMilliseconds: self.milliseconds)
        self.milliseconds = min(self.milliseconds * 2, self.millisecondsMax)
    }
}
