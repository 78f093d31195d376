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

    mutating func removePostedFile(
        _ file: FileID, from message: MessageID, _ snapshot: MessageSnapshot, _ actor: Principal,
        _ effects: inout ApplyEffects
    ) throws(Refusal) -> MessageView {
        guard try self.file(file, for: actor).message == message, let found = self.find(message) else {
            throw .notFound
        }
        try self.checkDeleteWindow(of: found, for: actor)
        var state = self.state(of: message.seq, in: found.index)
        guard snapshot.version == state.edits.last ?? 0 else { throw .conflict }
        try self.removeFile(file, actor, &effects)
        let content = self.withoutDeletedFiles(snapshot.content)
        let seqs = [message.seq] + (state.edits + state.pins).sorted()
        self.record(.eraseFile(message.channel, seqs: seqs, file), &effects)
        if !state.edits.isEmpty {
            let now = MessageSnapshot(content: content, editedAt: snapshot.editedAt, version: snapshot.version)
            self.record(.keep(.messageText, key: ItemKey.of(message), value: now.encoded), &effects)
        }
        let view = self.view(found, content, editedAt: snapshot.editedAt)
        guard !self.channels.values[found.index].isFull else { return view }
        // Like a pin's, this event repeats the text without being a new version, and is erased with the message.
        // The last of `pins` orders the pinned messages.
        state.pins.insert(self.nextSeq(in: found.index), at: 0)
        self.put(state, of: message.seq, in: found.index, &effects)
        _ = self.emitKeyed(.messageEdited(view), in: found.index, by: actor.user, key: nil, &effects)
        return view
    }

    /// A snapshot may have been read before one of its files was deleted, and must not bring the name back.
    func withoutDeletedFiles(_ content: MessageContent) -> MessageContent {
        guard self.rules >= .fourth else { return content }
        return content.erasingFiles { self.files[$0] == nil }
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
    func checkPicture(_ file: FileID, of home: FileHome, by actor: Principal) throws(Refusal) {
        guard let record = self.files[file], record.home == home, record.uploader == actor.user, record.isUsable else {
            throw .unusableFile
        }
    }

    /// A profile, an emoji or the workspace shows `new` now and `old` no longer.
    mutating func showPicture(_ new: FileID?, insteadOf old: FileID?, _ effects: inout ApplyEffects) {
        guard new != old else { return }
        if let new { self.cancelUnusedTimer(of: new) }
        // Another emoji may show the same one.
        if let old, let record = self.files[old], self.due(record) != nil { self.erase(record, &effects) }
    }

    mutating func cancelUnusedTimer(of file: FileID) {
        guard let record = self.files[file], self.due(record) == nil else { return }
        self.retentionTimers.remove(.file, RecordKey.of(file), due: record.unusedUntil)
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
