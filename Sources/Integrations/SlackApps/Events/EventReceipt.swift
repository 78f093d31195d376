/// Which parts of a stored event an app has acknowledged. It is stored with the delivery, so that a retry, also by another
/// leader, repeats only the others.
///
/// The stored form has one word for each part: `type,file` or, once acknowledged, `type,file,attempt,status`.
struct EventReceipt: Equatable, Sendable {
    struct Acknowledgement: Equatable, Sendable {
        /// Counts from 1.
        let attempt: Int
        let status: UInt16
    }

    struct Entry: Equatable, Sendable {
        let part: EventPart
        var acknowledgement: Acknowledgement?
    }

    var entries: [Entry]

    init(_ parts: [EventPart]) { self.entries = parts.map { Entry(part: $0) } }

    /// Has no entries for an event that was never sent.
    init(stored text: String) {
        self.entries = text.split(separator: " ").compactMap { word in
            let fields = word.split(separator: ",")
            guard fields.count >= 2, let type = SlackEventType(rawValue: String(fields[0])), let file = Int(fields[1])
            else { return nil }
            var entry = Entry(part: EventPart(type: type, file: file))
            if fields.count == 4, let attempt = Int(fields[2]), let status = UInt16(fields[3]) {
                entry.acknowledgement = Acknowledgement(attempt: attempt, status: status)
            }
            return entry
        }
    }

    var stored: String {
        self.entries.map { entry in
            "\(entry.part.type.rawValue),\(entry.part.file)"
                + (entry.acknowledgement.map { ",\($0.attempt),\($0.status)" } ?? "")
        }.joined(separator: " ")
    }

    var pending: [EventPart] { self.entries.filter { $0.acknowledgement == nil }.map(\.part) }

    mutating func note(_ acknowledgement: Acknowledgement, for part: EventPart) {
        for place in self.entries.indices where self.entries[place].part == part {
            self.entries[place].acknowledgement = acknowledgement
        }
    }
}
