import ChatMachine
import ChatModel
import ClusterModel
import Foundation
import GRDB

/// The text inside a message's files, from the items that `PutFileText` leaves.
enum FileTexts {
    /// The files that have text, in the order of their ids. No text is read.
    static func files(of message: MessageID, _ db: Database) throws -> [FileID] {
        let prefix = ItemKey.of(message)
        let select = try db.cachedStatement(
            sql: "SELECT key FROM item WHERE kind = ? AND key >= ? AND key < ? ORDER BY key")
        let rows = try Row.fetchCursor(
            select, arguments: [Int64(ItemKind.fileText.rawValue), Data(prefix), Data(ItemKey.end(of: prefix))])
        var files: [FileID] = []
        while let row = try rows.next() {
            let file = try Self.file(of: ShardProjection.bytes(row, 0))
            if files.last != file { files.append(file) }
        }
        return files
    }

    private static func file(of key: [UInt8]) throws(WireError) -> FileID {
        guard let file = ItemKey.file(ofText: key) else { throw .invalid("item key") }
        return file
    }

    /// In the order of the files' ids.
    static func read(of message: MessageID, _ db: Database) throws -> [(file: FileID, text: String)] {
        let prefix = ItemKey.of(message)
        let page = ItemPage(
            kind: .fileText, from: prefix, to: ItemKey.end(of: prefix), limit: .max, isDescending: false)
        var files: [(file: FileID, bytes: [UInt8])] = []
        for row in try ShardProjection.items(page, db) {
            let file = try Self.file(of: row.key)
            if files.last?.file != file { files.append((file, [])) }
            files[files.count - 1].bytes += row.value
        }
        return files.map { ($0.file, String(decoding: $0.bytes, as: UTF8.self)) }
    }
}
