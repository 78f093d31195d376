import ChatModel
import ClusterModel

// Who may see which file, and the way back from records.

extension ShardMachine {
    /// - Parameter viewer: nil for a node's own work.
    func file(_ file: FileID, for viewer: Principal?) throws(Refusal) -> FileRecord {
        guard let record = self.files[file], viewer.map({ self.isVisible(record, to: $0) }) ?? true else {
            throw .notFound
        }
        return record
    }

    /// A file is its uploader's alone until a message carries it.
    func isVisible(_ record: FileRecord, to viewer: Principal) -> Bool {
        switch record.home {
        case .channel(let channel) where record.message == nil:
            record.uploader == viewer.user
                && (self.visible(channel, to: viewer) != nil || self.mayImport(to: channel, viewer))
        case .channel(let channel): self.visible(channel, to: viewer) != nil
        case .person, .workspace: true
        }
    }

    func files(_ list: ListFiles, examining count: Int) throws(Refusal) -> FileStep {
        guard self.visible(list.channel, to: list.viewer) != nil else { throw .notFound }
        let posted = self.files.posted[list.channel] ?? []
        let end = list.before.map { posted.place(of: $0, by: \.id).index } ?? posted.count
        let examined = posted[..<end].suffix(count)
        let search = list.name.map(FileNameSearch.init)
        var step = FileStep()
        for entry in examined.reversed() {
            guard let record = self.files[entry.id] else { continue }
            if let search, search.places(in: record.name) == nil { continue }
            step.files.append(record)
            if step.files.count == Self.page(list.limit) { return step }
        }
        if examined.count < end { step.next = examined.first?.id }
        return step
    }

    /// Complete files that have not been inspected yet, oldest first. Held ones come last.
    package var filesToInspect: [FileID] {
        self.holds.scanning.isEmpty ? self.files.scanning : self.files.scanning + self.holds.scanning.sorted()
    }

    func fileBytes(of user: UserID?) -> UInt64 {
        user.map { self.files.usage(of: $0).bytes } ?? self.files.bytes
    }

    // MARK: Restoring

    /// Behind the records of channels, profiles and emoji.
    ///
    /// - Returns: false for a key that is not the file's.
    mutating func restoreFile(_ key: [UInt8], _ value: [UInt8]) throws(WireError) -> Bool {
        let record = try FileRecord(encoded: value)
        guard key == RecordKey.of(record.id), self.files[record.id] == nil else { return false }
        _ = self.files.put(record)
        if let due = self.due(record) { self.retentionTimers.insert(.file, key, due: due) }
        return true
    }

    /// - Returns: false for a key that names no file.
    mutating func restoreFilePiece(_ key: [UInt8], _ value: [UInt8]) throws(WireError) -> Bool {
        guard key.count == 18, let file: FileID = RecordKey.id(key), self.files[file]?.state == .pending else {
            return false
        }
        self.files.put(try FileTable.Part(number: UInt16(key[16]) << 8 | UInt16(key[17]), value), of: file)
        return true
    }
}

extension FileTable.Part {
    /// The value of its record, whose key has the number.
    var encoded: [UInt8] {
        var writer = ByteWriter()
        writer.writeVariable(self.size)
        writer.write(self.chunks)
        return writer.bytes
    }

    init(number: UInt16, _ value: [UInt8]) throws(WireError) {
        var reader = ByteReader(value)
        self.init(number: number, size: try reader.readVariable(), chunks: try reader.read())
        guard reader.isAtEnd else { throw .trailingBytes(reader.remaining) }
    }
}
