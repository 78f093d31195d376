import ChatMachine
import ChatModel
import ClusterModel
import Testing

@testable import Projections

/// The filters of data version 5, and what the index has of a message beside its text.
@Suite struct SearchFilterTests {
    private let folder: Folder
    private let projection: ShardProjection

    private static let photo = AttachedFile(
        id: FileID(high: 9, low: 1), name: "qxqharbourzvz view.png", contentType: "image/png", size: 1, picture: nil)
    private static func message(_ seq: UInt64) -> MessageID { MessageID(channel: general, seq: seq) }

    init() throws {
        self.folder = try Folder()
        self.projection = try self.folder.projection()
        var history = History()
        let root = history.post("plan https://example.org", by: 1, at: 1_000)
        history.post("plan 🎉", by: 2, at: 2_000, thread: root)
        history.post("plan @mc 雨", by: 3, at: 3_000, mentions: [Mention(user: user(7), name: "mc")])
        history.post("plan", by: 1, at: 4_000, attached: [Self.photo])
        history.post("Maya's plan", by: 2, at: 5_000)
        try history.write(to: self.projection)
        try self.projection.indexAll()
    }

    private func seqs(_ words: String..., change: (inout SearchRequest) -> Void = { _ in }) throws -> [UInt64] {
        var request = SearchRequest()
        request.terms = words.map { SearchTerm(words: .word($0), isExcluded: false) }
        change(&request)
        #expect(try SearchRequest(encoded: request.encoded) == request)
        return try self.projection.found(request).map(\.message.id.seq)
    }

    private func setReplies(_ count: UInt32) throws {
        let thread = ThreadSummary(root: 1, replyCount: count, lastReplyAt: nil, participants: [])
        try self.projection.append([.put(kind: .thread, key: ItemKey.of(Self.message(1)), value: thread.recordValue)])
    }

    @Test func `authors and features are wanted or excluded`() throws {
        #expect(try self.seqs { $0.filters.authors = [user(2), user(3)] } == [5, 3, 2])
        #expect(try self.seqs("plan") { $0.filters.excludedAuthors = [user(2), user(3)] } == [4, 1])
        #expect(try self.seqs { $0.filters.excludedFeatures = SearchFeature.link | SearchFeature.file } == [5, 3, 2])
        #expect(try self.seqs { $0.features = SearchFeature.image } == [4])
    }

    @Test func `a message is in a thread while it has replies`() throws {
        try self.setReplies(1)
        #expect(try self.seqs { $0.features = SearchFeature.thread } == [2, 1])
        try self.setReplies(0)
        #expect(try self.seqs { $0.features = SearchFeature.thread } == [2])
        #expect(try self.projection.isIndexExact())
    }

    @Test(arguments: SearchOrder.allCases)
    func `listed messages are the only hits, or none of them`(order: SearchOrder) throws {
        let listed = [1, 3, 3, 4, 77].map(Self.message) + [MessageID(channel: channel(8), seq: 2)]
        let only = try self.seqs("plan") { ($0.filters.messages, $0.order) = (listed, order) }
        #expect(only.sorted() == [1, 3, 4])
        let others = try self.seqs("plan") { ($0.filters.excludedMessages, $0.order) = (listed, order) }
        #expect(others.sorted() == [2, 5])
        let older = try self.seqs {
            ($0.filters.messages, $0.position) = (listed, SearchPosition(rank: 4_000, message: Self.message(4)))
        }
        #expect(older == [3, 1])
    }

    @Test func `a mention stands for the words of a name until an edit removes it`() throws {
        let alias = SearchFilters.Alias(term: 1, users: [user(6), user(7)])
        var request = SearchRequest("plan", "maya")
        request.filters.aliases = [alias]
        let highlights = try self.projection.found(request).map(\.highlight)
        #expect(highlights.count == 2 && highlights.last == "<mark>plan</mark> @mc 雨")
        #expect(try self.seqs { $0.filters.mentioned = [user(7)] } == [3])
        #expect(try self.seqs { $0.filters.excludedMentioned = [user(7)] } == [5, 4, 2, 1])
        var history = History()
        history.edit(Self.message(3), to: "plan @mc 雨")
        try history.write(to: self.projection)
        #expect(try self.seqs("plan", "maya") { $0.filters.aliases = [alias] } == [5])
        #expect(try self.projection.isIndexExact())
    }

    @Test func `a file's name is found until the file is deleted, and then leaves the disk`() throws {
        let hits = try self.projection.found(SearchRequest("qxqharbourzvz", "plan"))
        #expect(hits.map(\.files) == [[FileMatch(file: Self.photo.id, excerpt: Self.photo.name)]])
        try self.projection.append([.eraseFile(general, seqs: [4], Self.photo.id)])
        #expect(try self.seqs("qxqharbourzvz").isEmpty && self.seqs { $0.features = SearchFeature.image }.isEmpty)
        try self.projection.indexAll()
        try self.projection.purge()
        #expect(try !Folder.holds("harbourzvz", in: "\(self.folder.path)/0001.sqlite"))
        #expect(try self.projection.isIndexExact())
    }

    @Test(arguments: ["🎉", "雨"], [true, false])
    func `one emoji or character is excluded by both indexes`(word: String, checksums: Bool) throws {
        let projection = try self.folder.projection("other", checksums: checksums)
        var history = History()
        history.post("plan \(word)", at: 1_000)
        history.post("plan", at: 2_000)
        try history.write(to: projection)
        var request = SearchRequest("plan")
        request.terms.append(SearchTerm(words: .word(word), isExcluded: true))
        #expect(try projection.found(request).map(\.message.id.seq) == [2])
    }

    @Test func `the old index does not answer what it cannot test`() throws {
        let legacy = try self.folder.projection("legacy", checksums: false)
        var history = History()
        history.post("plan", at: 1_000)
        try history.write(to: legacy)
        var request = SearchRequest("plan")
        request.filters.excludedAuthors = [user(1)]
        let search = ShardSearch(channels: [.init(id: general, head: .max)], request: request)
        #expect(try legacy.answer(.search(search)) == .hits([], isComplete: false))
    }
}
