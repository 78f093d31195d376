import CCrashReport
import ChatMachine
import Foundation
import Logging

/// What the handler of fatal signals has written: the signal, the version, the thread's work and its stack. It has no content.
///
/// The handler writes `crash` in the data directory. The next start logs that file and renames it to `last-crash`.
package struct CrashReport: Sendable {
    private static let newName: String = "crash"
    private static let loggedName: String = "last-crash"
    package static let fileNames: [String] = [Self.newName, Self.loggedName]
    private static let bytesMax: Int = 4_096

    package let path: String
    package let lines: [String]
    package let time: Date
    /// Whether no node has started on the directory since.
    package let isLastRun: Bool

    package var isRecent: Bool { abs(Date.now.timeIntervalSince(self.time)) < 7 * 86_400 }

    /// Call it before the process has a second thread.
    package static func installHandler() {
        for kind in CommandKind.allCases { roost_crash_report_name_command(kind.rawValue, "\(kind)") }
        roost_crash_report_install(RoostVersion.line)
    }

    /// The directory's latest crash, or nil if it has had none.
    package init?(dataDirectory: String) throws {
        guard let name = Self.fileNames.first(where: { access("\(dataDirectory)/\($0)", F_OK) == 0 }) else {
            return nil
        }
        self.path = "\(dataDirectory)/\(name)"
        self.isLastRun = name == Self.newName
        self.time = try FileManager.default.attributesOfItem(atPath: self.path)[.modificationDate] as? Date ?? .now
        let bytes = try FileHandle(forReadingFrom: URL(filePath: self.path)).read(upToCount: Self.bytesMax) ?? Data()
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
        self.lines = lines.isEmpty ? ["Roost crashed, and could not store the report. Its log may have it."] : lines
    }

    /// Logs the previous run's crash, and has this run's written to the directory. The caller holds the directory's lock.
    static func begin(in dataDirectory: String, logsJSON: Bool, logger: Logger) {
        do {
            if let report = try CrashReport(dataDirectory: dataDirectory), report.isLastRun {
                logger.error(
                    "The previous run crashed; see \"A node crashes\" in the runbook",
                    metadata: ["report": "\(report.lines.joined(separator: " "))"])
                guard rename(report.path, "\(dataDirectory)/\(Self.loggedName)") == 0 else {
                    throw NodeFailure("\(report.path): \(String(cString: strerror(errno)))")
                }
            }
        } catch {
            logger.warning("Cannot process the report of a crash", metadata: ["error": "\(error)"])
        }
        roost_crash_report_store("\(dataDirectory)/\(Self.newName)", logsJSON)
    }
}
