import ArgumentParser
import ClusterModel
import JSON

/// The options of `roost ctl export`.
struct ExportOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Write the export to this ZIP file.", valueName: "file"))
    var out: String?

    @Flag(name: .customLong("private"), help: "Include private channels and direct messages.")
    var includesPrivate = false

    @Option(help: ArgumentHelp("Export only this person's messages and files.", valueName: "name"))
    var onlyUser: String?

    @Option(help: ArgumentHelp("Export what this legal hold covers, with edits and deletions.", valueName: "id"))
    var hold: String?

    @Option(help: ArgumentHelp("Start with this day in UTC (2026-03-01), or at this RFC 3339 time.", valueName: "time"))
    var since: String?

    @Option(help: ArgumentHelp("End with this day in UTC, or before this RFC 3339 time.", valueName: "time"))
    var until: String?

    func request() throws -> ExportRequest {
        guard self.hold == nil || self.onlyUser == nil else {
            throw ValidationError("A hold's export has whole conversations. Use --hold or --only-user, not both.")
        }
        let since = try self.since.map { try Self.time($0, of: "--since", isEnd: false) }
        let until = try self.until.map { try Self.time($0, of: "--until", isEnd: true) }
        if let since, let until, since >= until { throw ValidationError("--since must be before --until.") }
        return ExportRequest(
            includesPrivate: self.includesPrivate, username: self.onlyUser.map { String($0.trimmingPrefix("@")) },
            hold: self.hold, since: since, until: until)
    }

    private static func time(_ text: String, of option: String, isEnd: Bool) throws -> Timestamp {
        if let time = CalendarTime(text) { return time.timestamp }
        guard let day = CalendarTime(text + "T00:00:00Z") else {
            throw ValidationError("\(option) must be a day like 2026-03-01, or a time like 2026-03-01T09:30:00+01:00.")
        }
        return day.timestamp.advanced(byMilliseconds: isEnd ? 86_400_000 : 0)
    }
}

/// The body of `POST /v1/admin/export`.
struct ExportRequest {
    let includesPrivate: Bool
    let username: String?
    let hold: String?
    let since: Timestamp?
    let until: Timestamp?
    var password: String?

    var bytes: [UInt8] {
        var writer = JSONWriter()
        writer.beginObject()
        writer.field("private", self.includesPrivate)
        writer.field("username", self.username)
        writer.field("hold_id", self.hold)
        writer.field("since", self.since.map { CalendarTime($0).text })
        writer.field("until", self.until.map { CalendarTime($0).text })
        if let password = self.password { writer.field("password", password) }
        writer.endObject()
        return writer.bytes
    }
}
