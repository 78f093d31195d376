import ArgumentParser
import BackupArchive
import BackupRestore
import ChatModel
import ClientProtocol
import ClusterModel
import JSON
import RoostNode
import Routing

struct BackupVerifyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify", abstract: "Check that a point can be restored.",
        discussion: """
            Reads every object that the point needs, applies the log entries and compares the state hashes. Up to four \
            shards at a time are decrypted into $TMPDIR (default: /var/tmp). Exits with 1 on any damage, and says what \
            a restore can still save: the point without some files, or an earlier point.
            """)

    @OptionGroup var archive: ArchiveOptions
    @OptionGroup var trust: TrustOption
    @OptionGroup var point: PointOptions
    @Option(
        help: ArgumentHelp(
            "Exit with 1 if the last point is older than this, or in the future (default: any age).",
            valueName: "duration"))
    var maxAge: String?
    @OptionGroup var outage: RetryOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let maxAge = try self.maxAge.map { try TimeSpan($0, option: "max-age") }
        guard maxAge == nil || self.point.at == nil else {
            throw UsageError("--max-age applies to the last point; omit --at")
        }
        let source = try self.archive.resolve(caFile: self.trust.caFile)
        try source.becomeNodeUser()
        try await PointTask(
            archive: source, point: self.point, outage: self.outage, activity: "Verifying", takesSuccessor: true
        )
        .run { try await self.verify($0, maxAge: maxAge) }
    }

    private func verify(_ found: PointTask.Found, maxAge: TimeSpan?) async throws -> PointTask.Outcome {
        // Before the work, which can take hours.
        let age = PointAge(of: found.point.time, at: .wallClock)
        let journal = try VerifyJournal(of: found.cluster.id, in: found.location.identity, now: .wallClock)
        if let start = journal?.earlierStart {
            ProgressLine.note(
                "Continuing the verification that began at \(CalendarTime(start).text). The file chunks that it found "
                    + "good are not read again.")
        }
        let losses = try await Verifier(found.cluster, progress: found.progress).verify(found.point, journal: journal)
        var problems: [String] = []
        if found.point.isPartial {
            let failure = RestoreFailure.partialPoint(found.point.stopped.map(\.shard))
            problems.append("\(failure); \(PointTask.partialAdvice)")
        }
        if let first = (losses.damaged + losses.damagedPreviews).first {
            problems.append("\(first.reason); 'roost backup restore' goes on without the damaged files")
        }
        if let maxAge, age.isInFuture {
            problems.append("the last point is in the future, so --max-age \(maxAge) cannot be checked")
        } else if let maxAge, age.seconds > maxAge.seconds {
            problems.append(
                "the last point is \(age) old, which exceeds --max-age \(maxAge). Even an idle cluster writes one "
                    + "a day; see 'roost ctl backup status'")
        }
        let output = self.json ? Self.json(found, age, losses) : Self.text(found, age, losses)
        return PointTask.Outcome(output: output, problems: problems)
    }

    private static func text(_ found: PointTask.Found, _ age: PointAge, _ losses: FileLosses) -> String {
        let counts = found.progress.counts
        let files = "\(counts.files) \(counts.files == 1 ? "file" : "files")"
        let verdict: String
        if found.point.isPartial {
            verdict = "is partial. Only --allow-partial restores it: \(counts.shards) shards, \(files)."
        } else if losses.hasDamage {
            verdict =
                "has damage in \(losses.damaged.count + losses.damagedPreviews.count) of \(files). "
                + "A restore saves all messages and the other files."
        } else {
            verdict = "can be restored: \(counts.shards) shards, \(files)."
        }
        return """
            The point \(CalendarTime(found.point.time).text) of cluster \(found.cluster.id) \(verdict)
            It is \(age) \(age.seconds < 0 ? "in the future" : "old").
            """ + RestoreSummary.sections(of: losses)
    }

    private static func json(_ found: PointTask.Found, _ age: PointAge, _ losses: FileLosses) -> String {
        let bytes = JSONWriter.object { writer in
            writer.field("point", found.point.time)
            writer.field("cluster", found.cluster.id.description)
            writer.field("age_seconds", age.seconds)
            writer.field("partial", found.point.isPartial)
            writer.fileLosses(losses)
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}
