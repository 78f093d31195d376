import ChatModel
import ClusterModel

// Imported messages. Each becomes the events that would have led to it, all with the message's own time. Nobody is
// notified, and authors need not be members.

extension ShardMachine {
    mutating func importMessages(
        _ messages: [ImportedMessage], to channel: ChannelID, _ actor: Principal, _ effects: inout ApplyEffects
    ) throws(Refusal) -> ImportProgress {
        let index = try self.importedChannel(channel, actor)
        var counts = ImportCounts()
        let new = messages.filter { self.isNew($0.position, in: index, &counts) }.map(self.withoutErased)
        guard !new.isEmpty else { return self.importProgress(in: index, counts) }
        guard !self.isTooBusyToImport else { throw .congested }
        try self.checkRoom(for: new.reduce(0) { $1.reactions.reduce($0 + 3) { $0 + $1.users.count } }, in: index)
        try self.checkFiles(of: new, in: channel, by: actor.user)
        self.beginRun(in: index, by: actor.user, &effects)
        let now = self.clock
        self.stepBudget = self.newPageBudget()
        defer { self.stepBudget = .unlimited }
        self.importing(in: index, &effects) { machine, state, effects in
            for message in new {
                machine.clock = max(machine.clock, min(message.position.at, now))
                machine.append(message, in: index, &counts, &effects)
                state.position = message.position
                if machine.stepBudget.isSpent { break }
            }
        }
        return self.importProgress(in: index, counts)
    }

    /// Counts why a message is not.
    private func isNew(_ position: ImportPosition, in index: ChannelPlace, _ counts: inout ImportCounts) -> Bool {
        let days = self.retentionDays(in: index)
        if let last = self.channels.values[index].imported?.position, position <= last {
            counts.repeated += 1
        } else if position.at < self.end(of: index) {
            counts.late += 1
        } else if let days, position.at < self.clock.advanced(byMilliseconds: -Int64(days) * Self.dayMilliseconds) {
            counts.expired += 1
        } else {
            return true
        }
        return false
    }

    /// An infected file is attached too. It then shows as infected, like one that was scanned after its post.
    private func checkFiles(of messages: [ImportedMessage], in channel: ChannelID, by importer: UserID) throws(Refusal)
    {
        var seen: Set<FileID> = []
        for file in messages.flatMap(\.content.files) {
            guard let record = self.files[file.id], record.home == .channel(channel), record.uploader == importer,
                record.message == nil, record.state != .pending, seen.insert(file.id).inserted
            else { throw .unusableFile }
        }
    }

    private mutating func append(
        _ message: ImportedMessage, in index: ChannelPlace, _ counts: inout ImportCounts, _ effects: inout ApplyEffects
    ) {
        let channel = self.channels.values[index].record.id
        let id = MessageID(channel: channel, seq: self.nextSeq(in: index))
        let root = message.root.flatMap { self.root(at: $0, in: index) }
        if let position = message.root {
            let seq: UInt64 = self.channels.values[index].index.firstSeq(since: position.at)
            self.chargePage(of: MessageID(channel: channel, seq: seq))
        }
        if root == nil, message.root != nil { counts.missingRoots += 1 }
        var content = MessageContent(
            text: message.content.text, clientID: message.content.clientID,
            thread: root.map { MessageID(channel: channel, seq: $0) },
            mentions: message.content.mentions, broadcast: message.content.broadcast,
            files: self.handOver(message.content.files, to: message.author, in: id, &effects),
            attachments: message.content.attachments, isAlsoInChannel: root != nil && message.isAlsoInChannel)
        let snapshot = content
        if let root {
            self.keepRead(thread: root, through: id.seq, in: index, &effects)
            content.root = self.countReply(to: root, by: message.author, in: index, &effects)
        }
        self.noteAuthor(message.author, of: id, in: index, &effects)
        self.emit(.messageCreated(content), in: index, by: message.author, key: nil, &effects)
        counts.imported += 1
        guard let found = self.find(id) else { return }
        guard !message.isDeleted else {
            counts.droppedReactions += UInt32(message.reactions.reduce(0) { $0 + $1.users.count })
            _ = self.erase(found, by: self.actor(.import, for: message.author), nil, &effects)
            return
        }
        let editedAt = message.editedAt.map { max($0, self.clock) }
        if let editedAt { self.markEdited(found, snapshot, at: editedAt, &effects) }
        if let pin = message.pin, !self.pin(found, snapshot, editedAt: editedAt, pin, &effects) {
            counts.droppedPins += 1
        }
        counts.droppedReactions += self.add(message.reactions, to: found, &effects)
    }

    /// The root of the thread that the message at `position` starts or belongs to.
    private func root(at position: ImportPosition, in index: ChannelPlace) -> UInt64? {
        var seq = self.channels.values[index].index.firstSeq(since: position.at)
        var earlier: UInt32 = 0
        while let mark = self.channels.values[index].index[seq], mark.at == position.at {
            if mark.author != nil {
                if earlier == position.number {
                    let root = mark.root ?? seq
                    return self.mayBeAnswered(root, in: index) ? root : nil
                }
                earlier += 1
            }
            seq += 1
        }
        return nil
    }

    /// A later export's reply is not unread for followers who had read the whole thread.
    private mutating func keepRead(
        thread root: UInt64, through seq: UInt64, in index: ChannelPlace, _ effects: inout ApplyEffects
    ) {
        let follows = self.channels.values[index].content.follows(of: root)
        guard !follows.isEmpty else { return }
        let last = self.channels.values[index].index.lastLiveReply(to: root) ?? 0
        for follow in follows where follow.readSeq >= last {
            self.put(
                ThreadFollow(user: follow.user, isFollowing: follow.isFollowing, readSeq: seq), of: root, in: index,
                &effects)
        }
    }

    /// Erasing a person's messages visits the channels that they were ever in, so an author counts as a former member.
    private mutating func noteAuthor(
        _ author: UserID, of message: MessageID, in index: ChannelPlace, _ effects: inout ApplyEffects
    ) {
        guard self.channels.values[index].index.lastMessage(by: author) == nil,
            self.channels.values[index].member(author) == nil
        else { return }
        self.linkHolds(naming: author, to: message.channel, &effects)
        self.send(
            .setMembership(author, message.channel, isMember: false, version: self.acrossLives(message.seq)),
            to: .user(author), &effects)
    }

    /// The importer uploaded the files. From now on they are the author's.
    private mutating func handOver(
        _ files: [AttachedFile], to author: UserID, in message: MessageID, _ effects: inout ApplyEffects
    ) -> [AttachedFile] {
        var attached: [AttachedFile] = []
        for file in files {
            guard var record = self.files[file.id] else { continue }
            record.uploader = author
            record.createdAt = self.clock
            record.message = message
            self.put(record, &effects)
            attached.append(record.attached)
        }
        return attached
    }

    /// Exports have only the last text, so the message's history has one entry.
    private mutating func markEdited(
        _ found: FoundMessage, _ content: MessageContent, at time: Timestamp, _ effects: inout ApplyEffects
    ) {
        let seq = self.nextSeq(in: found.index)
        self.put(MessageStateRecord(edits: [seq]), of: found.id.seq, in: found.index, &effects)
        let edit = ItemKey.value(text: content.text, at: time, by: found.author)
        self.record(.keep(.edit, key: ItemKey.of(found.id, edit: seq), value: edit), &effects)
        let snapshot = MessageSnapshot(content: content, editedAt: time, version: seq)
        self.record(.keep(.messageText, key: ItemKey.of(found.id), value: snapshot.encoded), &effects)
        let view = self.view(found, content, editedAt: time)
        self.emit(.messageEdited(view), in: found.index, by: self.actor(.import, for: found.author), key: nil, &effects)
    }

    /// - Returns: false if the channel has no room for another pin.
    private mutating func pin(
        _ found: FoundMessage, _ content: MessageContent, editedAt: Timestamp?, _ pin: ImportedMessage.Pin,
        _ effects: inout ApplyEffects
    ) -> Bool {
        guard self.channels.values[found.index].content.pinCount < Self.pinsMax else { return false }
        var state = self.state(of: found.id.seq, in: found.index)
        state.pinnedAt = max(pin.at, self.clock)
        state.pins.append(self.nextSeq(in: found.index))
        self.put(state, of: found.id.seq, in: found.index, &effects)
        let view = self.view(found, content, editedAt: editedAt)
        self.emit(.messagePinned(view), in: found.index, by: pin.user, key: nil, &effects)
        return true
    }

    /// - Returns: how many did not fit. Repeated pairs of person and emoji count once.
    private mutating func add(
        _ imported: [ImportedMessage.Reaction], to found: FoundMessage, _ effects: inout ApplyEffects
    ) -> UInt32 {
        guard !imported.isEmpty else { return 0 }
        var reactions = MessageReactions()
        var reactors: [[UInt8]: Set<UserID>] = [:]
        var dropped: UInt32 = 0
        for group in imported {
            let emoji = (self.emojiNames ?? .standard).resolve(group.emoji)
            guard reactions.contains(emoji) || reactions.groups.count < Self.emojiMax else {
                dropped += UInt32(group.users.count)
                continue
            }
            let spelling = EmojiSpelling.key(emoji)
            for user in group.users where reactors[spelling, default: []].insert(user).inserted {
                let event = self.emit(
                    .reactionAdded(seq: found.id.seq, emoji: emoji, user), in: found.index, by: user, key: nil, &effects
                )
                let since = reactions.since(emoji) ?? event.seq
                reactions.insert(emoji, MessageReactions.Entry(seq: event.seq, user: user), since: since)
                var value = ByteWriter()
                value.writeVariable(event.seq)
                value.writeVariable(since)
                let key = MessageRecordKey.of(found.id.channel, found.id.seq, user, emoji: emoji)
                self.record(.put(kind: .reaction, key: key, value: value.bytes), &effects)
            }
        }
        self.channels.values[found.index].content.set(reactions, of: found.id.seq)
        return dropped
    }
}
