import ChatModel
import Foundation
import Import

/// What `roost backup restore-channel` prints.
struct ChannelRestoreSummary {
    private let report: ChannelRestore.Report
    private let original: ChannelView

    init(_ restore: ChannelRestore) { (self.report, self.original) = (restore.report, restore.source.view) }

    var preview: String {
        let report = self.report
        var lines = [
            "The point \(report.point) has #\(self.original.channel.name), with \(self.contents) to restore.",
            report.exists
                ? "An earlier run has created its copy, #\(report.name). This run only continues it. To start again, delete it first."
                : "The copy will be the private channel #\(report.name), with you as its only member.",
            "Messages and files that were deleted after that point come back, and later edits are undone.",
        ]
        if report.redacted > 0 {
            lines.append("It leaves out \(Self.count(report.redacted, "message")) of erased or redacted people.")
        }
        if let days = report.retentionDays, report.expired > 0 {
            lines.append(
                "The workspace's retention of \(Self.count(Int(days), "day")) drops \(Self.count(report.expired, "older message")). To keep them, raise it first."
            )
        }
        if let days = self.original.extra.retentionDays {
            lines.append("The channel's own retention of \(Self.count(Int(days), "day")) is not copied.")
        }
        return lines.map(\.visible).joined(separator: "\n")
    }

    var result: String {
        let members = self.report.formerMembers.map { self.report.formerOwners.contains($0) ? "\($0) (owner)" : $0 }
        let name: String = self.report.name.visible
        let wasComplete: Bool = self.report.exists && self.report.messages == 0 && self.report.errors.isEmpty
        return """
            \(wasComplete ? "#\(name) already has all messages of that point." : "Restored \(self.contents) into #\(name).")
            The channel was \(self.original.channel.type.name). Its members were: \(members.isEmpty ? "nobody who is active" : members.joined(separator: ", "))
            Review the copy in the web client, and then add them.
            """
    }

    var json: String {
        get throws {
            let encoder = JSONEncoder()
            encoder.keyEncodingStrategy = .convertToSnakeCase
            encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
            return String(decoding: try encoder.encode(self.report), as: UTF8.self)
        }
    }

    private var contents: String {
        "\(Self.count(self.report.messages, "message")) and \(Self.count(self.report.files, "file"))"
    }

    private static func count(_ number: Int, _ noun: String) -> String { "\(number) \(noun)\(number == 1 ? "" : "s")" }
}
