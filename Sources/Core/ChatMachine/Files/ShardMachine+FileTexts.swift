import ChatModel
import ClusterModel

// The text inside posted files. The machine knows only whether a file has some; the text itself is in items.

extension ItemKey {
    /// What the keys of a file's text begin with.
    package static func of(_ message: MessageID, textOf file: FileID) -> [UInt8] {
        Self.of(message) + RecordKey.of(file)
    }

    /// The file that a row of text belongs to; nil for a key that is too short.
    package static func file(ofText key: [UInt8]) -> FileID? { RecordKey.id(Array(key.dropFirst(24))) }
}

extension ShardMachine {
    /// SQLite reads a whole row to compare its key, so large rows would slow down every lookup of an item. A row of this
    /// size fills one overflow page.
    private static let textRowBytes = 4_480

    /// The first text of a file stays: two leaders may extract different ones.
    mutating func putText(_ text: String, of file: FileID, _ effects: inout ApplyEffects) throws(Refusal) {
        guard var record = self.files[file] else { throw .notFound }
        guard record.text == nil else { return }
        guard record.state == .clean, let message = record.message else { throw .conflict }
        let bytes = Array(text.utf8)
        let prefix = ItemKey.of(message, textOf: file)
        for (number, start) in stride(from: 0, to: bytes.count, by: Self.textRowBytes).enumerated() {
            let row = Array(bytes[start...].prefix(Self.textRowBytes))
            self.record(.keep(.fileText, key: prefix + [UInt8(number)], value: row), &effects)
        }
        record.text = bytes.isEmpty ? .absent : .stored
        self.put(record, &effects)
    }

    /// The file must never get a text again: a projection clears items after it has written all others of their batch.
    mutating func dropText(of record: FileRecord, _ effects: inout ApplyEffects) {
        guard record.text == .stored, let message = record.message else { return }
        self.record(.clear(.fileText, prefix: ItemKey.of(message, textOf: record.id)), &effects)
    }

    /// The newest file of this kind whose text is still to be extracted.
    package func fileAwaitingText(_ source: FileText.Source, where isWanted: (FileID) -> Bool) -> FileID? {
        self.files.awaitingText[source]?.first { isWanted($0.file) }?.file
    }

    package var filesAwaitingText: Int { self.files.awaitingText.values.reduce(0) { $0 + $1.count } }
}
