import ChatModel
import ClusterModel

/// Gives an imported message what an earlier run could not bring. The snapshot must be what the message is.
///
/// It is stored as an edit, so that clients, search, holds and deletion treat it as one. But the message is not marked as
/// edited, nobody is notified, and the channel does not count as used.
package struct AmendImportedMessage: MessageCommand {
    package enum Amendment: Hashable, Sendable {
        /// An upload of the importer, and the text without the line that stood for it.
        case file(FileID, text: String)
        /// Of a `SourceStamp`.
        case microseconds(Int64)
    }

    package static let kind = CommandKind.amendImportedMessage
    package static var introducedIn: FeatureVersion { .fifth }

    package let message: MessageID
    private let snapshot: MessageSnapshot
    private let amendment: Amendment
    private let actor: Principal

    package init(_ message: MessageID, _ snapshot: MessageSnapshot, _ amendment: Amendment, by actor: Principal) {
        self.message = message
        self.snapshot = snapshot
        self.amendment = amendment
        self.actor = actor
    }

    package var isWellFormed: Bool {
        switch self.amendment {
        case .file(_, let text):
            self.snapshot.isWellFormed && text.fits(0...MessageContent.textBytesMax)
                && self.snapshot.content.files.count < MessageContent.filesMax
        case .microseconds(let microseconds): self.snapshot.isWellFormed && SourceStamp.range.contains(microseconds)
        }
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.message)
        writer.write(self.snapshot)
        switch self.amendment {
        case .file(let file, let text):
            writer.write(tag: 1)
            writer.write(file)
            writer.write(text)
        case .microseconds(let microseconds):
            writer.write(tag: 2)
            writer.write(microseconds)
        }
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.message = try reader.read()
        self.snapshot = try reader.read()
        switch try reader.readTag() {
        case 1: self.amendment = .file(try reader.read(), text: try reader.read(String.self, max: WireLimits.text))
        case 2: self.amendment = .microseconds(try reader.read())
        case let raw: throw .unknownKind(UInt64(raw), of: "Amendment")
        }
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.amend(self.message, self.snapshot, self.amendment, self.actor, &effects)
    }
}

extension ShardMachine {
    fileprivate mutating func amend(
        _ message: MessageID, _ snapshot: MessageSnapshot, _ amendment: AmendImportedMessage.Amendment,
        _ actor: Principal, _ effects: inout ApplyEffects
    ) throws(Refusal) {
        let index = try self.importedChannel(message.channel, actor)
        guard let found = self.find(message), !found.mark.isDeleted,
            let last = self.channels.values[index].imported?.position, found.mark.at <= last.at
        else { throw .notFound }
        let edits = self.state(of: message.seq, in: index).edits
        guard snapshot.version == edits.last ?? 0 else { throw .conflict }
        guard edits.count < Self.editsMax else { throw .quota }
        guard !self.isTooBusyToImport else { throw .congested }
        try self.checkRoom(for: 1, in: index)
        var content = self.withoutDeletedFiles(snapshot.content)
        content.root = nil
        switch amendment {
        case .file(let file, let text):
            content.text = text
            content.files += try self.postable([AttachedFile(file)], to: message.channel, by: actor.user)
            guard var record = self.files[file] else { throw .unusableFile }
            (record.uploader, record.createdAt, record.message) = (found.author, found.mark.at, message)
            self.put(record, &effects)
        case .microseconds(let microseconds):
            content.clientID = SourceStamp(microseconds: microseconds, isLate: true).clientID
        }
        self.importing(in: index, &effects) { machine, _, effects in
            machine.keep(content, of: found, editedAt: snapshot.editedAt, &effects)
        }
    }

    private mutating func keep(
        _ content: MessageContent, of found: FoundMessage, editedAt: Timestamp?, _ effects: inout ApplyEffects
    ) {
        let seq = self.nextSeq(in: found.index)
        var state = self.state(of: found.id.seq, in: found.index)
        state.edits.append(seq)
        self.put(state, of: found.id.seq, in: found.index, &effects)
        let edit = ItemKey.value(text: content.text, at: editedAt ?? found.mark.at, by: found.author)
        self.record(.keep(.edit, key: ItemKey.of(found.id, edit: seq), value: edit), &effects)
        let snapshot = MessageSnapshot(content: content, editedAt: editedAt, version: seq)
        self.record(.keep(.messageText, key: ItemKey.of(found.id), value: snapshot.encoded), &effects)
        let view = self.view(found, content, editedAt: editedAt)
        self.emit(.messageEdited(view), in: found.index, by: self.actor(.import, for: found.author), key: nil, &effects)
    }
}
