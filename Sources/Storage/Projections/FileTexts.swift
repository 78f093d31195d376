import ChatMachine
import ChatModel
import ClusterModel
import GRDB

/// The text inside a message's files, from the items that `PutFileText` leaves.
enum FileTexts {
    /// In the order of the files' ids.
    static func read(of message: MessageID, _ db: Database) throws -> [(file: FileID, text: String)] {
        let prefix = ItemKey.of(message)
        let page = ItemPage(
            kind: .fileText, from: prefix, to: ItemKey.end(of: prefix), limit: .max, isDescending: false)
        var files: [(file: FileID, bytes: [UInt8])] = []
        for row in try ShardProjection.items(page, db) {
            guard let file = ItemKey.file(ofText: row.key) else { throw WireError.invalid("item key") }
            if files.last?.file != file { files.append((file, [])) }
            files[files.count - 1].bytes += row.value
        }
        return files.map { ($0.file, String(decoding: $0.bytes, as: UTF8.self)) }
    }
}
