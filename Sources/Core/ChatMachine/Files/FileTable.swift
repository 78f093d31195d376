import ChatModel
import ClusterModel

/// The files of a shard, but for their chunks. About 280 bytes a file.
struct FileTable: Sendable, Equatable {
    /// What has arrived of a file that is not complete.
    struct Part: Sendable, Equatable {
        let number: UInt16
        let size: UInt64
        let chunks: UInt16
    }

    /// A file that a message carries.
    struct Posted: Sendable, Equatable {
        let id: FileID
        let seq: UInt64
    }

    /// Sorts the newest file first.
    struct Awaiting: SortKeyed, Sendable, Equatable {
        let file: FileID
        var sortKey: FileID { FileID(high: ~self.file.high, low: ~self.file.low) }
    }

    struct Usage: Sendable, Equatable {
        var bytes: UInt64 = 0
        var pending = 0
    }

    /// Records in their binary form, which takes half the memory.
    private(set) var records: [FileID: [UInt8]] = [:]
    /// Sorted by id.
    private(set) var posted: [ChannelID: [Posted]] = [:]
    /// Complete files that nobody has looked through, sorted by id.
    private(set) var scanning: [FileID] = []
    /// Files whose text is due. No list is empty.
    private(set) var awaitingText: [FileText.Due: SortedList<Awaiting>] = [:]
    /// Sorted by number.
    private(set) var parts: [FileID: [Part]] = [:]
    private(set) var usage: [UserID: Usage] = [:]
    private(set) var uploads: [UserID: Set<FileID>] = [:]
    private(set) var bytes: UInt64 = 0
    /// Until when a scheduled message needs a file.
    var holds: [FileID: Timestamp] = [:]

    subscript(id: FileID) -> FileRecord? {
        // `put` has written them.
        self.records[id].flatMap { try? FileRecord(encoded: $0) }
    }

    /// Uploads that are not complete, in no order. Decodes every record.
    var pending: [FileID] { self.records.keys.filter { self[$0]?.state == .pending } }

    func usage(of user: UserID) -> Usage { self.usage[user] ?? Usage() }

    /// - Returns: the record's binary form.
    mutating func put(_ record: FileRecord) -> [UInt8] {
        if let before = self[record.id] { self.forget(before) }
        let value = record.encoded
        self.records[record.id] = value
        self.usage[record.uploader, default: Usage()].bytes += record.size
        self.uploads[record.uploader, default: []].insert(record.id)
        self.bytes += record.size
        if record.state == .pending { self.usage[record.uploader]?.pending += 1 }
        if record.state == .scanning {
            let (place, isPresent) = self.scanning.place(of: record.id, by: \.self)
            if !isPresent { self.scanning.insert(record.id, at: place) }
        }
        if let due = record.dueText {
            self.awaitingText[due, default: SortedList()].insert(Awaiting(file: record.id))
        }
        if let message = record.message {
            var posted = self.posted.removeValue(forKey: message.channel) ?? []
            let (place, isPresent) = posted.place(of: record.id, by: \.id)
            if !isPresent { posted.insert(Posted(id: record.id, seq: message.seq), at: place) }
            self.posted[message.channel] = posted
        }
        return value
    }

    mutating func remove(_ record: FileRecord) {
        self.forget(record)
        self.records[record.id] = nil
        self.parts[record.id] = nil
        self.holds[record.id] = nil
    }

    /// What follows from a record, but for its place among the posted files: that never changes.
    private mutating func forget(_ record: FileRecord) {
        self.bytes -= record.size
        self.uploads[record.uploader]?.remove(record.id)
        if self.uploads[record.uploader]?.isEmpty == true { self.uploads[record.uploader] = nil }
        var usage = self.usage(of: record.uploader)
        usage.bytes -= record.size
        if record.state == .pending { usage.pending -= 1 }
        self.usage[record.uploader] = usage == Usage() ? nil : usage
        if record.state == .scanning {
            let (place, isPresent) = self.scanning.place(of: record.id, by: \.self)
            if isPresent { self.scanning.remove(at: place) }
        }
        if let due = record.dueText {
            self.awaitingText[due]?.remove(Awaiting(file: record.id).sortKey)
            if self.awaitingText[due]?.isEmpty == true { self.awaitingText[due] = nil }
        }
    }

    /// Takes the posted files of these messages out of their channel's list.
    mutating func takePosted(in channel: ChannelID, _ isMeant: (Posted) -> Bool) -> [FileID] {
        guard var posted = self.posted.removeValue(forKey: channel) else { return [] }
        let taken = posted.filter(isMeant).map(\.id)
        if !taken.isEmpty { posted.removeAll(where: isMeant) }
        if !posted.isEmpty { self.posted[channel] = posted }
        return taken
    }

    // MARK: Pieces

    mutating func put(_ part: Part, of file: FileID) {
        var parts = self.parts.removeValue(forKey: file) ?? []
        let (place, isPresent) = parts.place(of: part.number, by: \.number)
        if isPresent { parts[place] = part } else { parts.insert(part, at: place) }
        self.parts[file] = parts
    }

    mutating func removeParts(of file: FileID) { self.parts[file] = nil }
}
