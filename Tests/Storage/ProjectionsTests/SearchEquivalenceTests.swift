import ChatMachine
import ChatModel
import ClusterModel
import Testing

@testable import Projections

/// The same random history goes to FTS5, to postings, and to a file that migrates from one to the other meanwhile.
@Suite struct SearchEquivalenceTests {
    private static let vocabulary =
        (0..<30).map { "w\($0)" } + [
            "数据库", "会議", "café", "https://example.org", "deploy", "deployed", "deploys", "Haus", "Häuser", "-rf", "rf",
            "C++",
            "#123", "O'Brien", "v2.3.1", "🎉",
        ]
    private static let start: Int64 = 1_750_000_000_000
    private static let live = [general, channel(2)]
    private static let imported = channel(3)

    private struct Walk {
        var chance: SeededGenerator
        var shard: Shard
        var history = History()
        let legacy: ShardProjection
        let migrating: ShardProjection
        var all: [ShardProjection] { [self.shard.projection, self.legacy, self.migrating] }

        mutating func below(_ end: Int) -> Int { Int(self.chance.next() % UInt64(end)) }
        mutating func word() -> String { vocabulary[self.below(vocabulary.count)] }
        mutating func text() -> String {
            (0...self.below(self.below(10) == 0 ? 60 : 8)).map { _ in self.word() }.joined(separator: " ")
        }

        mutating func write() throws {
            for projection in self.all { try projection.append(self.shard.pending + self.history.rows) }
            (self.shard.pending, self.history.rows) = ([], [])
        }

        mutating func step() throws {
            let room = live[self.below(2)]
            let message = MessageID(
                channel: room, seq: UInt64(1 + self.below(Int(self.shard.machine.head(of: room) ?? 1))))
            self.shard.now = self.shard.now.advanced(byMilliseconds: [0, 0, 300, 2_000][self.below(4)])
            switch self.below(16) {
            case 0: self.shard.apply(DeleteMessage(message, asModerator: false, by: actor(1), nil))
            case 1, 2: try self.editOrPin(message)
            case 3: self.shard.apply(React(message, emoji: "tada", by: actor(2), nil))
            case 4: self.shard.apply(Unreact(message, emoji: "tada", by: actor(2), nil))
            case 5...9:
                // Out of order, and many in one second or one millisecond.
                let time = start + Int64(self.below(2) == 0 ? self.below(400_000) : self.below(12) * 250)
                let files = self.below(8) == 0 ? [FileID(high: 9, low: 1)] : []
                let (text, author) = (self.text(), UInt64(1 + self.below(3)))
                self.history.post(text, in: imported, by: author, at: time, files: files)
            default:
                let content = MessageContent(text: self.text(), clientID: nil, thread: nil)
                let author = actor(UInt64(1 + self.below(2)))
                self.shard.apply(PostMessage(room, content, by: author, nil))
            }
            if self.below(15) == 0 { try self.write() }
            for projection in self.all where self.below(40) == 0 { try projection.index() }
        }

        private mutating func editOrPin(_ message: MessageID) throws {
            try self.write()
            let answer = try self.legacy.answer(.message(message.channel, seq: message.seq, head: .max))
            guard case .views(let views, _) = answer, let view = views.first else { return }
            let snapshot = MessageSnapshot(content: view.content, editedAt: view.editedAt, version: view.version)
            let (author, text) = (actor(view.author.low), self.text())
            if self.below(2) == 0 {
                self.shard.apply(
                    EditMessage(message, text: text, mentions: [], broadcast: nil, snapshot, by: author, nil))
            } else {
                self.shard.apply(Pin(message, snapshot, by: author, nil))
            }
        }

        private mutating func term(isExcluded: Bool) -> SearchTerm {
            let (word, other) = (self.word(), self.word())
            let kinds: [SearchWords] = [
                .word(word), .word(word), .prefix(String(word.prefix(2))), .phrase("\(word) \(other)"),
            ]
            return SearchTerm(words: kinds[self.below(4)], isExcluded: isExcluded)
        }

        mutating func request() -> SearchRequest {
            var request = SearchRequest(limit: UInt32(1 + self.below(12)))
            request.terms = (0..<[0, 1, 1, 1, 2][self.below(5)]).map { _ in self.term(isExcluded: false) }
            if self.below(3) == 0 { request.terms.append(self.term(isExcluded: true)) }
            if self.below(2) == 0 { request.order = .relevance }
            if self.below(4) == 0 { request.features = [1, 2, 4, 8, 9][self.below(5)] }
            if self.below(4) == 0 { request.author = user(UInt64(1 + self.below(3))) }
            if self.below(3) == 0 { request.channels = [live, [imported], [general]][self.below(3)] }
            if self.below(3) == 0 { request.before = Timestamp(milliseconds: start + Int64(self.below(14) * 250)) }
            if self.below(5) == 0 { request.after = Timestamp(milliseconds: start + Int64(self.below(8) * 250)) }
            return request
        }

        /// Two pages of each search.
        ///
        /// - Returns: the number of hits.
        mutating func compare(searches: Int) throws -> Int {
            try self.write()
            var hits = 0
            for _ in 0..<searches {
                var request = self.request()
                for _ in 0..<2 {
                    let expected = try self.legacy.found(request)
                    #expect(try self.shard.projection.found(request) == expected, "\(request)")
                    #expect(try self.migrating.found(request) == expected, "\(request)")
                    hits += expected.count
                    guard let last = expected.last else { break }
                    let rank = request.order == .newest ? last.message.createdAt.milliseconds : last.score
                    request.position = SearchPosition(rank: rank, message: last.message.id)
                }
            }
            return hits
        }
    }

    @Test(arguments: [3, 17] as [UInt64])
    func `all find the same, in the same order, with the same scores and highlights`(seed: UInt64) throws {
        let folder = try Folder()
        var walk = Walk(
            chance: SeededGenerator(seed: seed), shard: try Shard(folder.file, checksums: true),
            legacy: try folder.projection("legacy", checksums: false),
            migrating: try folder.projection("migrating", checksums: false))
        for room in Self.live {
            let new = NewChannel(id: room, name: "r\(room.low)", folded: "r\(room.low)", type: .public, topic: "")
            walk.shard.apply(CreateNamedChannel(new, by: actor(1)))
            walk.shard.apply(JoinChannel(room, by: actor(2)))
        }
        for _ in 0..<600 { try walk.step() }
        try walk.migrating.addChecksums()
        #expect(try walk.migrating.layout == .migrating)
        var hits = 0
        for round in 0..<4 {
            for _ in 0..<100 { try walk.step() }
            walk.history.rows.append(.trim(Self.imported, through: UInt64(10 + 10 * round)))
            hits += try walk.compare(searches: 15)
            try walk.migrating.index()
        }
        for projection in walk.all { try projection.indexAll() }
        #expect(try walk.all.map { try $0.layout } == [.postings, .legacy, .postings])
        hits += try walk.compare(searches: 30)
        try walk.shard.projection.rebuildIndex()
        hits += try walk.compare(searches: 10)
        #expect(hits > 400)
        #expect(try walk.shard.projection.isIndexExact() && walk.migrating.isIndexExact())
    }
}
