import ChatModel
import ClusterModel

// Files that something shows: a message, a profile or a custom emoji. They go with it.

extension ShardMachine {
    // MARK: Messages

    /// What a new message tells of the files that it names. Whoever posts gives their ids; the log knows the rest.
    func postable(
        _ files: [AttachedFile], to channel: ChannelID, by author: UserID
    ) throws(Refusal) -> [AttachedFile] {
        var postable: [AttachedFile] = []
        for file in files {
            guard let record = self.files[file.id], record.home == .channel(channel), record.uploader == author,
                record.message == nil, record.isUsable, !postable.contains(where: { $0.id == file.id })
            else { throw .unusableFile }
            postable.append(record.attached)
        }
        return postable
    }

    /// The same of a message that has been posted, for the answer to a repetition.
    func posted(_ files: [AttachedFile]) -> [AttachedFile] { files.compactMap { self.files[$0.id]?.attached } }

    mutating func markPosted(_ files: [AttachedFile], with message: MessageID, _ effects: inout ApplyEffects) {
        for file in files {
            guard var record = self.files[file.id] else { continue }
            record.message = message
            self.put(record, &effects)
            self.dropHold(of: file.id, &effects)
        }
    }

    /// Of messages that have gone.
    mutating func removeFiles(
        in channel: ChannelID, of seqs: ClosedRange<UInt64>, _ effects: inout ApplyEffects
    ) {
        for file in self.files.takePosted(in: channel, { seqs.contains($0.seq) }) {
            if let record = self.files[file] { self.erase(record, &effects) }
        }
    }

    // MARK: Pictures

    /// A picture that its uploader may show from now on.
    func checkPicture(_ file: FileID, of home: FileHome, by actor: Actor) throws(Refusal) {
        guard let record = self.files[file], record.home == home, record.uploader == actor.user, record.isUsable else {
            throw .unusableFile
        }
    }

    /// A profile or an emoji shows `new` now and `old` no longer.
    mutating func showPicture(_ new: FileID?, insteadOf old: FileID?, _ effects: inout ApplyEffects) {
        guard new != old else { return }
        if let new, let record = self.files[new], self.due(record) == nil {
            self.retentionTimers.remove(.file, RecordKey.of(new), due: record.unusedUntil)
        }
        // Another emoji may show the same one.
        if let old, let record = self.files[old], self.due(record) != nil { self.erase(record, &effects) }
    }
}

extension FileRecord {
    /// All of it is here, and nothing bad is known of it.
    fileprivate var isUsable: Bool {
        switch self.state {
        case .scanning, .clean, .unscanned: true
        case .pending, .infected: false
        }
    }

    /// When it goes if nothing shows it.
    var unusedUntil: Timestamp { self.createdAt.advanced(byMilliseconds: ShardMachine.unusedFileMilliseconds) }
}

extension EmojiRecord {
    /// Of a custom emoji; the others are names of Unicode's.
    package var picture: FileID? { FileID(self.alias) }
}
