import JSON

/// Reads the day files of one channel, newest first, and applies the records of edits and deletions.
///
/// Workspaces that keep edits export such records in addition to the messages. They are newer than their messages, so
/// reading backwards finds them first.
struct SlackHistory {
    private struct Revision {
        let at: SlackTimestamp
        let isDeletion: Bool
        /// The message after the change.
        let message: ExportJSON
        let size: Int
    }

    private let records: SlackRecords
    /// The latest revision of each message that has not been read yet.
    private var revisions: [SlackTimestamp: Revision] = [:]
    private var revisionsSize = 0

    /// Of the records that are held back, in bytes of the export.
    private static let heldMax = 16 << 20

    init(_ records: SlackRecords) { self.records = records }

    private var sink: any ExportSink { self.records.sink }

    mutating func read(_ file: RecordFile) throws {
        var held: [(time: SlackTimestamp, json: ExportJSON)] = []
        var heldSize = 0
        try file.read(reportingTo: self.sink) { record in
            // Tools that use Slack's API save its response.
            let isResponse = record.json["ts"].value == .null && record.json["messages"].value.asArray != nil
            let entries = isResponse ? record.json["messages"].items : [record.json]
            for json in entries {
                guard let time = SlackTimestamp(json["ts"]) else {
                    self.sink.error(file.describe("the message has no valid 'ts'", line: record.line))
                    self.sink.skip("unreadable")
                    continue
                }
                if !self.keepRevision(json, at: time, size: record.size / entries.count) { held.append((time, json)) }
            }
            heldSize += record.size
            if heldSize > Self.heldMax {
                try self.add(held)
                (held, heldSize) = ([], 0)
            }
        }
        try self.add(held)
    }

    /// Adds the messages that the export has only as revisions.
    mutating func finish() throws {
        for (time, revision) in self.revisions.sorted(by: { $0.key < $1.key }) {
            if revision.isDeletion {
                self.sink.skip("deleted_message")
            } else if var message = self.records.message(revision.message, at: time) {
                message.editedAt = message.editedAt ?? revision.at.milliseconds
                try self.sink.add(message)
            }
        }
        (self.revisions, self.revisionsSize) = ([:], 0)
    }

    /// Returns false if the record is a message.
    private mutating func keepRevision(_ json: ExportJSON, at time: SlackTimestamp, size: Int) -> Bool {
        let subtype = json["subtype"].text
        guard subtype == "message_changed" || subtype == "message_deleted" else { return false }
        let targets = [
            json["message"]["ts"], json["original_ts"], json["deleted_ts"], json["original"]["ts"],
            json["previous_message"]["ts"], json["previous"]["ts"],
        ]
        let target = targets.lazy.compactMap(SlackTimestamp.init).first ?? time
        let revision = Revision(
            at: time, isDeletion: subtype == "message_deleted",
            message: json["message"].isObject ? json["message"] : json,
            size: size)
        if let known = self.revisions[target] {
            self.sink.skip("edit_record")
            guard !known.isDeletion, revision.isDeletion || known.at < time else { return true }
            self.revisionsSize -= known.size
        }
        self.revisions[target] = revision
        self.revisionsSize += size
        return true
    }

    private mutating func add(_ held: [(time: SlackTimestamp, json: ExportJSON)]) throws {
        var first: [SlackTimestamp: ExportJSON] = [:]
        var deleted: Set<SlackTimestamp> = []
        for (time, json) in held {
            let revision = self.revisions.removeValue(forKey: time)
            if let revision {
                self.revisionsSize -= revision.size
                self.sink.skip("edit_record")
                if revision.isDeletion { deleted.insert(time) }
            }
            if deleted.contains(time), !SlackRecords.hasReplies(json) {
                self.sink.skip("deleted_message")
                continue
            }
            let suffix = first[time].map { Self.suffix(of: json, after: $0) } ?? ""
            if first[time] == nil { first[time] = json }
            guard var message = self.records.message(json, at: time, idSuffix: suffix) else { continue }
            if deleted.contains(time) {
                message.erase()
            } else if let revision {
                self.apply(revision, to: &message)
            }
            try self.sink.add(message)
        }
        if self.revisionsSize > Self.heldMax { try self.finish() }
    }

    private func apply(_ revision: Revision, to message: inout ExportMessage) {
        if revision.message["subtype"].text == "tombstone" { return message.erase() }
        let at = SlackTimestamp(revision.message["edited"]["ts"]) ?? revision.at
        guard let text = revision.message["text"].text, at.milliseconds > message.editedAt ?? 0,
            // A link preview changes a message too, but not its text.
            SlackText.body(text).text != message.body.text
        else { return }
        message.body = self.records.body(of: revision.message, files: [])
        message.editedAt = at.milliseconds
    }

    /// Slack's `ts` is unique in a channel, but converters from other products give several messages the same.
    private static func suffix(of json: ExportJSON, after first: ExportJSON) -> String {
        let (user, text) = (json["user"].text ?? "", json["text"].text ?? "")
        let isEdited = json["edited"].isObject || first["edited"].isObject
        let isCopy = user == first["user"].text ?? "" && (text == first["text"].text ?? "" || isEdited)
        return isCopy ? "" : "-" + fingerprint(of: [user, text])
    }
}

extension ExportMessage {
    /// Leaves a deleted message, as the root of its replies.
    mutating func erase() {
        self.isDeleted = true
        self.body = ExportBody(text: "")
        (self.editedAt, self.pin, self.reactions, self.files) = (nil, nil, [], [])
    }
}
