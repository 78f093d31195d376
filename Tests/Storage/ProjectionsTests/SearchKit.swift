import ChatMachine
import ChatModel
import ClusterModel
import Foundation
import GRDB
import Testing

@testable import Projections

/// Rows as an import or a rule would leave them, without a machine: any author, any time.
struct History {
    private(set) var heads: [ChannelID: UInt64] = [:]
    var rows: [RowChange] = []

    @discardableResult
    mutating func post(
        _ text: String, in room: ChannelID = general, by author: UInt64 = 1, at milliseconds: Int64,
        files: [FileID] = [], attached: [AttachedFile] = [], mentions: [Mention] = [], thread: MessageID? = nil
    ) -> MessageID {
        self.heads[room, default: 0] += 1
        let content = MessageContent(
            text: text, clientID: nil, thread: thread, mentions: mentions,
            files: attached + files.map { AttachedFile($0) })
        let event = DurableEvent(
            channel: room, seq: self.heads[room] ?? 0, at: Timestamp(milliseconds: milliseconds), actor: user(author),
            body: .messageCreated(content))
        self.rows.append(.event(event, idempotency: nil))
        return event.messageID
    }

    mutating func edit(_ message: MessageID, to text: String, files: [FileID] = []) {
        let content = MessageContent(text: text, clientID: nil, thread: nil, files: files.map { AttachedFile($0) })
        let snapshot = MessageSnapshot(content: content, editedAt: .zero, version: message.seq)
        self.rows.append(.keep(.messageText, key: ItemKey.of(message), value: snapshot.encoded))
    }

    mutating func pin(_ message: MessageID, _ isPinned: Bool = true) {
        let state = MessageStateRecord(pinnedAt: isPinned ? .zero : nil)
        self.rows.append(.put(kind: .messageState, key: ItemKey.of(message), value: state.encoded))
    }

    mutating func delete(_ message: MessageID) {
        let state = MessageStateRecord(deletedAt: .zero, deletedBy: user(1))
        self.rows += [
            .put(kind: .messageState, key: ItemKey.of(message), value: state.encoded),
            .erase(message.channel, seqs: [message.seq]),
        ]
    }

    mutating func write(to projections: ShardProjection...) throws {
        for projection in projections { try projection.append(self.rows) }
        self.rows = []
    }
}

extension Folder {
    func projection(_ name: String = "0001", checksums: Bool = true) throws -> ShardProjection {
        try ShardProjection.open(path: "\(self.path)/\(name).sqlite", shard: ShardID(1), checksums: checksums)
    }

    /// Whether these bytes are anywhere in a projection's files.
    static func holds(_ word: String, in file: String) throws -> Bool {
        try [file, file + "-wal"].filter(FileManager.default.fileExists).contains { path in
            try Data(contentsOf: URL(fileURLWithPath: path)).withUnsafeBytes { bytes in
                bytes.baseAddress.map { findBytes($0, bytes.count, word, word.utf8.count) != nil } ?? false
            }
        }
    }
}

/// Glibc's `memmem`, which its module does not export.
private let findBytes = unsafeBitCast(
    dlsym(dlopen(nil, RTLD_NOW), "memmem"),
    to: (@convention(c) (UnsafeRawPointer, Int, UnsafePointer<CChar>, Int) -> UnsafeRawPointer?).self)

extension SearchRequest {
    init(_ words: String..., limit: UInt32 = 20) {
        self.init(terms: words.map { SearchTerm(words: .word($0), isExcluded: false) }, channels: [], limit: limit)
    }
}

extension ShardProjection {
    func append(_ rows: [RowChange]) throws {
        try self.write(rows, appliedIndex: self.appliedIndex.next(), stateHash: 0)
    }

    /// - Returns: the number of steps.
    @discardableResult
    func indexAll() throws -> Int {
        for steps in 0..<1_000 {
            guard self.wantsIndexing else { return steps }
            try self.index()
        }
        Issue.record("indexing does not end")
        return .max
    }

    /// What a node does every five minutes.
    func purge() throws {
        try self.tidy()
        _ = try self.checkpoint()
    }

    var layout: SearchLayout { get throws { try self.read(SearchLayout.read) } }

    func count(of table: String) throws -> Int? {
        try self.read { try Int.fetchOne($0, sql: "SELECT count(*) FROM \(table)") }
    }

    /// As someone who sees all channels. The answer must be complete.
    func found(_ request: SearchRequest) throws -> [SearchHit] {
        let rooms = request.channels.isEmpty ? Array(self.channelNumbers.keys) : request.channels
        let search = ShardSearch(channels: rooms.map { .init(id: $0, head: .max) }, request: request)
        guard case .hits(let hits, isComplete: true) = try self.answer(.search(search)) else {
            Issue.record("the search is incomplete")
            return []
        }
        return hits
    }

    /// Whether the postings are exactly those of the messages. Trims all channels, after which none may be left.
    func isIndexExact() throws -> Bool {
        try self.indexAll()
        try self.append(self.channelNumbers.keys.map { .trim($0, through: 1 << 30) })
        try self.indexAll()
        return try ["search_key", "search_block", "search_entry", "search_former"].allSatisfy {
            try self.count(of: $0) == 0
        }
    }
}
