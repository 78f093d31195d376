import ChatModel
import ClusterModel
import JSON

/// Something that a message of an earlier run may lack.
struct Amendment: Sendable {
    enum Content: Sendable {
        case file(ExportFile, upload: String?)
        /// The end of Slack's `ts`. Only messages that share a millisecond need it.
        case microseconds(Int64)
    }

    let place: MessagePlace
    let content: Content
    /// The number of messages that the record became.
    var parts = 1

    func write(to writer: inout JSONWriter) {
        writer.field("at", self.place.at)
        writer.field("n", self.place.n)
        switch self.content {
        case .file(let file, let upload):
            writer.field("note", MessagePart.note(for: file))
            if self.parts > 1 { writer.field("count", self.parts) }
            if let upload { writer.field("file_id", upload) }
        case .microseconds(let microseconds): writer.field("microseconds", microseconds)
        }
    }
}

/// Adds to the messages of earlier runs. It asks first, so that no file is downloaded twice.
struct ChannelAmendments: Sendable {
    let plan: ChannelPlan
    let id: ChannelID
    let run: ImportRun

    func send(_ all: [Amendment]) async throws -> ImportReport {
        var report = ImportReport()
        let amendments = all.filter { if case .file = $0.content { true } else { !self.run.isDryRun } }
        guard !amendments.isEmpty else { return report }
        guard let statuses = try await self.run.later.send(amendments, to: self.id) else {
            report.change(
                "file_not_checked", count: amendments.count { if case .file = $0.content { true } else { false } })
            return report
        }
        // One at a time, so that the files of a message keep their order.
        for (amendment, status) in zip(amendments, statuses) where status == "missing" || status == "full" {
            guard case .file(let file, _) = amendment.content else { continue }
            let detail = self.plan.describe(file, at: amendment.place.at)
            var outcome = status == "full" ? "full" : "added"
            if status == "missing", !self.run.isDryRun {
                outcome = try await self.add(file, for: amendment, detail, &report)
            }
            if outcome == "added" { report.change("file_added", naming: detail) }
            if outcome == "full" { report.change("file_without_room", naming: detail) }
        }
        return report
    }

    /// - Returns: the cluster's status. It is empty after a failure, which `report` has.
    private func add(_ file: ExportFile, for asked: Amendment, _ detail: String, _ report: inout ImportReport)
        async throws -> String
    {
        let cause: String
        switch try await self.run.files.upload(file, to: self.id, at: asked.place.at) {
        case .uploaded(let upload):
            do {
                let amendment = Amendment(place: asked.place, content: .file(file, upload: upload), parts: asked.parts)
                return try await self.run.later.send([amendment], to: self.id)?.first ?? ""
            } catch let refusal as ImportRefusal where refusal.status == 422 {
                cause = refusal.description
            }
        case .missing(let reason):
            report.change(reason, naming: detail)
            return ""
        case .failed(let failure): cause = failure
        }
        report.change("file_missing", naming: detail)
        report.addError("file \(detail): \(cause)")
        return ""
    }
}
