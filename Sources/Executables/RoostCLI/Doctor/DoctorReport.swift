import ClientProtocol
import Deployment
import Foundation
import JSON
import RoostNode

/// The findings of `roost doctor`, for a terminal or a script.
struct DoctorReport {
    private var rows: [(check: String, finding: Finding)] = []

    mutating func add(_ check: String, _ findings: [Finding]) {
        self.rows += findings.map {
            (check, Finding(status: $0.status, message: Self.fit($0.message), advice: $0.advice.map(Self.fit)))
        }
    }

    func count(_ status: Finding.Status) -> Int { self.rows.count { $0.finding.status == status } }

    var text: String {
        let width = self.rows.map(\.check.count).max() ?? 0
        func line(_ status: String, _ check: String, _ text: String) -> String {
            // Messages quote other servers, which must not control the terminal.
            "\(Self.padded(status, 7))  \(Self.padded(check, width))  \(text.visible)"
        }
        var lines: [String] = []
        for (check, finding) in self.rows {
            let status = finding.status == .ok ? "ok" : finding.status.rawValue.uppercased()
            lines.append(line(status, check, finding.message))
            if let advice = finding.advice { lines.append(line("", "", "-> \(Self.locatingManual(in: advice))")) }
        }
        let totals = [Finding.Status.failure, .warning].map { status in
            let count = self.count(status)
            return "\(count) \(status.rawValue)\(count == 1 ? "" : "s")"
        }
        if self.count(.ok) < self.rows.count { lines += ["", Installation.current.howToChangeSettings] }
        return (lines + ["", totals.joined(separator: ", ")]).joined(separator: "\n")
    }

    var json: String {
        let bytes = JSONWriter.object { writer in
            writer.field("failures", self.count(.failure))
            writer.field("warnings", self.count(.warning))
            writer.key("findings")
            writer.beginArray()
            for (check, finding) in self.rows {
                writer.beginObject()
                writer.field("check", check)
                writer.field("status", finding.status.rawValue)
                writer.field("message", finding.message)
                writer.field("advice", finding.advice)
                writer.endObject()
            }
            writer.endArray()
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Checks name options. The operator knows them in the form that the installation takes, unless they were just typed.
    private static func fit(_ text: String) -> String {
        Installation.current.fitting(text) { (name: String) -> Bool in
            let isTyped: Bool = CommandLine.arguments.contains { $0 == "--\(name)" || $0.hasPrefix("--\(name)=") }
            return !isTyped && (name.hasSuffix("*") || SettingName(rawValue: name) != nil)
        }
    }

    /// A machine with the package has the manual, but no checkout.
    private static func locatingManual(in advice: String) -> String {
        let installed = "/usr/share/doc/roost/docs/admin/"
        return access(installed, F_OK) == 0 ? advice.replacing("docs/admin/", with: installed) : advice
    }

    private static func padded(_ text: String, _ width: Int) -> String {
        text + String(repeating: " ", count: max(0, width - text.count))
    }
}
