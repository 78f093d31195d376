import ChatModel
import ClientProtocol
import Markdown
import SlackFormat

/// Turns a channel's sorted records into batches of the messages that the cluster does not have yet.
struct ChannelMessages {
    struct Batch: Sendable {
        var messages: [OutgoingMessage] = []
        var amendments: [Amendment] = []
        /// What was skipped or changed on the way.
        var report = ImportReport()
    }

    private static let batchMessagesMax = 500
    /// The cluster accepts 1 MiB.
    private static let batchBytesMax = 1_000_000
    /// An interrupted run uploads the files of its last batch again.
    private static let batchFilesMax = 40
    private static let reactionsMax = 10_000

    private let run: ImportRun
    private let plan: ChannelPlan
    /// The channel has members in Roost who may not read the new messages.
    private let isWithheld: Bool
    private let pins: [String: ExportPin]
    private let publicUntil: MessagePlace?
    private let state: ChannelState
    private var records: SortedMessages
    private var roots: ThreadRoots
    private var lastPlace: MessagePlace?
    /// In reverse order.
    private var waiting: [OutgoingMessage] = []
    private var report = ImportReport()
    private var amendments: [Amendment] = []
    /// Of the last record of an earlier run, while it is alone in its millisecond.
    private var loneStamp: Amendment?

    init(_ plan: ChannelPlan, state: ChannelState, isWithheld: Bool, run: ImportRun) throws {
        self.plan = plan
        self.isWithheld = isWithheld
        self.run = run
        self.pins = plan.channel.pins
        self.publicUntil = plan.publicUntil
        self.state = state
        self.records = try SortedMessages(plan.runs, in: run.spool)
        self.roots = ThreadRoots(rootTimes: plan.rootTimes, importedUntil: state.position?.at)
    }

    /// nil at the end. A batch may have no messages.
    mutating func next() throws -> Batch? {
        var batch = Batch()
        var (bytes, files) = (0, 0)
        for _ in 0..<10 * Self.batchMessagesMax {
            guard let message = self.waiting.last else {
                guard let records = try self.records.next() else { break }
                self.waiting = self.distinct(records).flatMap { self.messages(of: $0) }.reversed()
                continue
            }
            bytes += message.sizeBound
            files += message.part.files.count
            let isFull =
                batch.messages.count == Self.batchMessagesMax || bytes > Self.batchBytesMax
                || files > Self.batchFilesMax
            if isFull, !batch.messages.isEmpty { break }
            batch.messages.append(self.waiting.removeLast())
        }
        swap(&batch.report, &self.report)
        swap(&batch.amendments, &self.amendments)
        return batch.messages.isEmpty && batch.report.finished == 0 && self.waiting.isEmpty ? nil : batch
    }

    /// Of repeated records, the last edited one counts. Merged channels may have different messages with one id.
    private mutating func distinct(_ records: [ExportMessage]) -> [ExportMessage] {
        guard records.count > 1 else { return records }
        var kept: [ExportMessage] = []
        for record in records {
            let index = kept.firstIndex {
                $0.channel == record.channel || $0.author == record.author && $0.body == record.body
            }
            guard let index else {
                kept.append(record)
                continue
            }
            self.report.skip("repeated")
            let other: ExportMessage
            if record.editedAt ?? 0 > kept[index].editedAt ?? 0 || kept[index].isDeleted && !record.isDeleted {
                (other, kept[index]) = (kept[index], record)
            } else {
                other = record
            }
            kept[index].reactions += other.reactions
            kept[index].pin = kept[index].pin ?? other.pin
        }
        return kept
    }

    private mutating func messages(of record: ExportMessage) -> [OutgoingMessage] {
        var changes = ImportReport()
        let content = record.isDeleted ? ExportContent(HookPost("")) : self.run.content(of: record.body)
        let parts = self.parts(of: record, content.post, &changes)
        let at = record.position.at
        let first = self.lastPlace.flatMap { $0.at == at ? $0.n + 1 : nil } ?? 0
        let last = MessagePlace(at: at, n: first + parts.count - 1)
        self.lastPlace = last
        let root = record.root.flatMap(self.roots.place)
        self.roots.add(record, at: root ?? MessagePlace(at: at, n: first))

        if let position = self.publicUntil, at <= position.at {
            self.report.skip("already_imported")
            return []
        }
        let (start, isLate) = (MessagePlace(at: at, n: first), at < self.state.end ?? 0)
        // With its files a record can have more parts than an earlier run gave it.
        if let position = self.state.position, last <= position || start <= position && isLate {
            // An earlier run may have had an export that begins later.
            if at < self.state.start ?? 0 { return self.lose("older_than_channel_end") }
            self.report.skip("already_imported")
            self.amend(record, from: start, parts: parts.count)
            return []
        }
        if let position = self.state.position, start <= position { self.amend(record, from: start, parts: parts.count) }
        if isLate { return self.lose("older_than_channel_end") }
        if self.isWithheld { return self.lose("members_differ") }
        if record.root != nil, root == nil { changes.change("reply_without_root") }
        if at != record.at { changes.change("reply_moved_after_root") }
        if parts.count > 1 { changes.change("message_split") }

        let author = self.author(of: record, content.post)
        let mentions = self.mentions(in: content)
        var messages = parts.enumerated().map { index, part in
            var message = OutgoingMessage(place: MessagePlace(at: at, n: first + index), author: author, part: part)
            message.root = root
            message.isAlsoInChannel = record.isAlsoInChannel
            message.isDeleted = record.isDeleted
            message.editedAt = record.editedAt.map { min(max($0, at), max(self.run.now, at)) }
            message.mentions = Self.mentions(mentions, in: part.post.text)
            message.endsRecord = index == parts.count - 1
            return message
        }
        if let metadata = content.metadata, !messages[0].keep(metadata: metadata) { changes.change("metadata_dropped") }
        messages[0].microseconds = self.microseconds(of: record)
        if !record.isDeleted {
            messages[0].reactions = self.reactions(of: record, &changes)
            messages[0].pin = (record.pin ?? self.pins[record.id]).map { pin in
                (self.run.names.userID(of: pin.person), pin.at.map { min(max($0, at), max(self.run.now, at)) })
            }
        }
        self.report.add(changes)
        return messages.filter { message in self.state.position.map { message.place > $0 } ?? true }
    }

    /// nil if the message does not have the time of Slack's `ts`.
    private func microseconds(of record: ExportMessage) -> Int64? {
        guard self.run.reader.hasSlackIDs, let time = Int64(record.id), time / 1_000 == record.position.at else {
            return nil
        }
        return time % 1_000
    }

    /// For a record that an earlier run has imported.
    private mutating func amend(_ record: ExportMessage, from place: MessagePlace, parts: Int) {
        let isAlone = place.n == 0 && parts == 1
        let stamp = self.microseconds(of: record).map { Amendment(place: place, content: .microseconds($0)) }
        if !isAlone {
            self.amendments += [self.loneStamp, stamp].compactMap(\.self).filter { $0.place.at == place.at }
        }
        self.loneStamp = isAlone ? stamp : nil
        guard !self.isWithheld else { return }
        for file in record.files where file.path != nil || file.url != nil {
            self.amendments.append(Amendment(place: place, content: .file(file, upload: nil), parts: parts))
        }
    }

    private mutating func lose(_ reason: String) -> [OutgoingMessage] {
        self.report.skip(reason)
        self.report.note(reason, self.plan.label)
        return []
    }

    /// At least one.
    private func parts(of record: ExportMessage, _ post: HookPost, _ changes: inout ImportReport) -> [MessagePart] {
        guard !record.isDeleted else { return [MessagePart(post: post)] }
        let missing = record.files.filter { $0.path == nil && $0.url == nil }
        for file in missing { changes.change("file_missing", naming: self.plan.describe(file, at: record.at)) }
        let parts = MessagePart.split(
            post, files: record.files.filter { $0.path != nil || $0.url != nil }, missing: missing)
        guard parts.isEmpty else { return parts }
        changes.change("empty_message")
        return [MessagePart(post: HookPost("(empty message)"))]
    }

    private func author(of record: ExportMessage, _ post: HookPost) -> OutgoingMessage.Author {
        if let id = self.run.names.userID(of: record.author) { return .user(id) }
        let icon = post.senderIcon.flatMap { $0.fits(1...FormLimits.urlBytesMax) ? $0 : nil }
        return .sender(name: post.senderName.flatMap { RepairedName.shown($0) } ?? "Bot", icon: icon)
    }

    private func mentions(in content: ExportContent) -> [Mention] {
        let names = self.run.names
        let people = (content.people.compactMap(names.username) + content.post.mentioned).compactMap { name in
            names.userID(named: name).map { Mention(user: $0, name: FoldedName.username(name)) }
        }
        let channels = content.channels.compactMap { key in
            names.channelID(of: key).map { Mention(channel: $0, name: names.channelName(of: key) ?? "") }
        }
        var seen: Set<Mention> = []
        return (people + channels).filter { seen.insert($0).inserted }
    }

    /// Those that one part's text has.
    private static func mentions(_ all: [Mention], in text: String) -> [Mention] {
        guard !all.isEmpty else { return [] }
        let words = Set(MentionText.words(text).flatMap(\.candidates).map(FoldedName.username))
        let found = all.filter { $0.channel == nil ? words.contains($0.name) : text.contains($0.name) }
        return Array(found.prefix(MessageContent.mentionsMax))
    }

    private func reactions(of record: ExportMessage, _ changes: inout ImportReport) -> [OutgoingMessage.Reaction] {
        var reactions: [OutgoingMessage.Reaction] = []
        var groups: [[UInt8]: Int] = [:]
        var seen: [Set<UserID>] = []
        var count = 0
        for reaction in record.reactions {
            guard count < Self.reactionsMax, reactions.count < 1_000,
                let user = self.run.names.userID(of: reaction.person),
                let emoji = EmojiRule.normal(reaction.emoji.prefix(bytes: FormLimits.emojiBytesMax))
            else {
                changes.change("reaction_dropped")
                continue
            }
            let key = EmojiSpelling.key(emoji)
            let group = groups[key] ?? reactions.count
            if group == reactions.count {
                groups[key] = group
                reactions.append(OutgoingMessage.Reaction(emoji: emoji, users: []))
                seen.append([])
            }
            guard seen[group].insert(user).inserted else { continue }
            reactions[group].users.append(user)
            count += 1
        }
        return reactions
    }
}
