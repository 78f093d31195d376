import Foundation
import RoostNode

/// `roost doctor --bundle`: plain text, so that an operator can read all of it before sending it.
///
/// It reads no shard and no attachment, and nodes log no message texts.
struct SupportBundle {
    private typealias Section = (title: String, text: String)

    private static let timeout: Duration = .seconds(15)

    private let path: String
    private let file: FileHandle

    /// Call this before the process becomes the node's user, who may be unable to write there.
    init(path: String) throws(UsageError) {
        let descriptor: Int32 = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        var status = stat()
        // A file that exists keeps its mode otherwise. A terminal or a pipe is left as it is.
        guard descriptor >= 0, fstat(descriptor, &status) == 0,
            status.st_mode & S_IFMT != S_IFREG || fchmod(descriptor, 0o600) == 0
        else {
            throw UsageError("--bundle: cannot write \(path): \(String(cString: strerror(errno)))")
        }
        self.path = path
        self.file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
    }

    /// - Parameter subject: nil if the options are invalid.
    func write(_ report: DoctorReport, of subject: DoctorSubject?, options: ServeOptions) async throws {
        let rows: [(String, String)] = (subject?.settings.rows ?? []).filter { row in
            SettingName(rawValue: row.0).map { !Redactor.secretSettings.contains($0) } ?? true
        }
        // The report already names a configuration file that cannot be read.
        let redactor = Redactor(
            environment: ProcessInfo.processInfo.environment, source: try? SettingsSource(options),
            settings: subject?.settings, rows: rows)
        var sections: [Section] = [("About", Self.about), ("Checks", redactor.redact(report.text))]
        if let subject {
            sections.append(("Settings", redactor.redact(rows.map { "\($0.0) = \($0.1)" }.joined(separator: "\n"))))
            sections += Self.lastCrash(in: subject.settings.dataDirectory)
            sections += await Self.sections(ofNode: subject, redactor)
        }
        let text: String = sections.map { "== \($0.title) ==\n\($0.text)\n" }.joined(separator: "\n")
        do {
            try self.file.write(contentsOf: Data(text.utf8))
        } catch {
            throw NodeFailure("--bundle: cannot write \(self.path): \(error.localizedDescription)")
        }
        complain("Wrote \(self.path). It names hosts and addresses, so read it before you send it.")
    }

    private static var about: String {
        let process: ProcessInfo = .processInfo
        return """
            \(RoostVersion.line)
            \(process.operatingSystemVersionString), \(process.activeProcessorCount) cores, \
            \(process.physicalMemory >> 20) MiB
            written at \(Date.now.formatted(.iso8601))
            """
    }

    /// The report has no content or secret, and redacting would take its offsets and build ID for secrets.
    private static func lastCrash(in directory: String) -> [Section] {
        do {
            guard let report = try CrashReport(dataDirectory: directory) else { return [] }
            return [("Last crash", report.lines.map(\.visible).joined(separator: "\n"))]
        } catch {
            return [("Last crash", "Cannot read the report: \(error.localizedDescription)")]
        }
    }

    private static func sections(ofNode subject: DoctorSubject, _ redactor: Redactor) async -> [Section] {
        let elsewhere = "Its output has the log; with the package, run 'journalctl -u roost -n 1000'."
        if case .failure(let failure) = subject.response, failure.isRefused {
            return [("Node", "The node is not running. \(elsewhere)")]
        }
        let directory: String = subject.settings.dataDirectory
        async let status: String = Self.status(in: directory)
        var sections: [Section]
        do {
            if let node = try await NodeDiagnostics.ask(dataDirectory: directory, within: Self.timeout) {
                let log: String = node.log.map { redactor.redact($0).visible }.joined(separator: "\n")
                sections = [("Metrics", redactor.redactKnown(node.metrics)), ("Log", log)]
            } else {
                sections = [("Node", "The node does not respond, or runs an earlier release. \(elsewhere)")]
            }
        } catch {
            sections = [("Node", redactor.redact("Cannot ask the node: \(error). \(elsewhere)"))]
        }
        return [("Status", redactor.redact(await status))] + sections
    }

    private static func status(in directory: String) async -> String {
        do {
            guard let answer = try await StatusRequest(dataDirectory: directory).ask(within: Self.timeout) else {
                return "The node reports no status. It may not have joined its cluster yet."
            }
            let report: ClusterReport = try JSONDecoder().decode(ClusterReport.self, from: answer)
            let version: String = report.versions.map { "  data version \($0.active)" } ?? ""
            let parts: [String] = [
                "cluster \(report.clusterID)  epoch \(report.epoch)\(version)", report.nodeTable.text,
                report.shardTable.text,
            ]
            return (parts + report.clusterKeyLines + report.warningLines).joined(separator: "\n\n")
        } catch {
            return "Cannot ask the node: \(error)"
        }
    }
}
