import Foundation
import RoostNode

/// Whether the node has crashed. A service manager restarts it at once, so nobody may have noticed.
struct CrashCheck: DoctorCheck {
    let name: String = "crash"
    let about: String = "Warns if the node's last run crashed, or any run in the last seven days, and shows the report."

    func run(_ subject: DoctorSubject) throws -> [Finding] {
        guard let report = try CrashReport(dataDirectory: subject.settings.dataDirectory) else { return [] }
        guard report.isLastRun || report.isRecent else {
            return [.ok("The last crash was at \(report.time.formatted(.iso8601)). \(report.path) has its report.")]
        }
        return [.warning(report.lines.joined(separator: " "), advice: "See \"A node crashes\" in the runbook.")]
    }
}
