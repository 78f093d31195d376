import ClusterModel
import JSON

/// Which hold an export is of, and of which period. `hold.json` has this, and what the export lacks.
package struct ExportedHold {
    static let fileName = "hold.json"

    private let id: String
    private let since: Timestamp?
    private let until: Timestamp?
    private let startedAt: Timestamp

    package init(id: String, since: Timestamp?, until: Timestamp?, startedAt: Timestamp) {
        self.id = id
        self.since = since
        self.until = until
        self.startedAt = startedAt
    }

    /// In milliseconds.
    var end: Int64? { self.until?.milliseconds }

    func write(cluster: String, _ summary: SlackExport.Summary, to zip: ExportZip) throws {
        func text(_ time: Timestamp?) -> JSONValue { time.map { .string(CalendarTime($0).text) } ?? .null }
        let json = JSONObject(fields: [
            "hold_id": .string(self.id), "cluster_id": .string(cluster), "started_at": text(self.startedAt),
            "since": text(self.since), "until": text(self.until), "channels": .integer(Int64(summary.channels)),
            "messages": .integer(Int64(summary.messages)), "files": .integer(Int64(summary.files)),
            "missing": .strings(summary.errors),
        ])
        try zip.write(json.bytes + [UInt8(ascii: "\n")])
        try zip.endFile(named: Self.fileName)
    }
}
