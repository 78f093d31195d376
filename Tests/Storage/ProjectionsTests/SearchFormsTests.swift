import ChatMachine
import ChatModel
import ClusterModel
import GRDB
import Testing

@testable import Projections

/// One form of a text for who writes and who looks: whatever it was typed with.
@Suite struct SearchFormsTests {
    private let folder: Folder

    init() throws { self.folder = try Folder() }

    /// Which of these texts each query finds, by their places.
    private func found(_ queries: [String], in texts: [String], order: SearchOrder = .newest) throws -> [Set<Int>] {
        let shard = try self.folder.shard(texts)
        return try queries.map { Set(try self.seqs(shard, $0, order).map { Int($0) - 2 }) }
    }

    private func seqs(_ shard: Shard, _ query: String, _ order: SearchOrder = .newest) throws -> [UInt64] {
        let terms = query.split(separator: " ").map { SearchTerm(words: .word(String($0)), isExcluded: false) }
        return try self.seqs(shard, terms, order)
    }

    private func seqs(_ shard: Shard, _ terms: [SearchTerm], _ order: SearchOrder = .newest) throws -> [UInt64] {
        try self.hits(shard, terms, order).map(\.message.id.seq)
    }

    private func hits(_ shard: Shard, _ terms: [SearchTerm], _ order: SearchOrder = .newest) throws -> [SearchHit] {
        let request = SearchRequest(terms: terms, channels: [], order: order, limit: 200)
        let visible = [ShardSearch.Channel(id: general, head: shard.machine.head(of: general) ?? 0)]
        let answer = try shard.projection.answer(.search(ShardSearch(channels: visible, request: request)))
        guard case .hits(let hits, isComplete: true) = answer else {
            Issue.record("\(answer)")
            return []
        }
        return hits
    }

    @Test(arguments: [WordPairs.english, WordPairs.german, WordPairs.french, WordPairs.spanish])
    func `plurals and tenses find each other`(text: String) throws {
        let pairs = WordPairs.pairs(text)
        let found = try self.found(pairs.map(\.query), in: pairs.map { "so \($0.text), yes" })
        for (place, pair) in pairs.enumerated() {
            #expect(found[place].contains(place), "\(pair.query) does not find \(pair.text)")
        }
    }

    @Test func `other words that begin alike are not found`() throws {
        let pairs = WordPairs.pairs(WordPairs.unrelated)
        let found = try self.found(pairs.map(\.query), in: pairs.map(\.text))
        for (place, pair) in pairs.enumerated() {
            #expect(!found[place].contains(place), "\(pair.query) finds \(pair.text)")
        }
    }

    private static let same: [(query: String, text: String)] = [
        ("thanks", "thanks🙂"), ("🎉", "party 🎉"), ("👍", "👍🏽 ok"), ("❤", "❤\u{FE0F} it"),
        ("👩\u{200D}💻", "she 👩\u{200D}💻 x"), ("🇩🇪", "go 🇩🇪"), ("की", "वह की"),
        ("मीटि\u{902}ग", "मीटि\u{902}ग का समय"), ("lodz", "Łódź"), ("Łódź", "lodz"),
        ("kobenhavn", "København"), ("da nang", "Đà Nẵng"), ("strasse", "Straße"), ("straße", "STRASSE"),
        ("μελι", "μέλι"), ("елка", "ёлка"), ("ёлка", "елка"), ("محمد", "م\u{64F}ح\u{64E}م\u{64E}\u{651}د"),
        ("م\u{64F}ح\u{64E}م\u{64E}\u{651}د", "محمد"), ("اسلام", "إسلام"),
        ("שלום", "ש\u{5B8}\u{5C1}לו\u{5B9}ם"), ("ש\u{5B8}\u{5C1}לו\u{5B9}ם", "שלום"), ("テスト", "ﾃｽﾄ"),
        ("ガ", "ｶﾞｲﾄﾞ"), ("ABC", "ＡＢＣ"), ("123", "１２３"), ("office", "oﬃce"), ("10", "⑩"), ("bold", "𝐛𝐨𝐥𝐝"),
        ("aerger", "ærger"), ("istanbul", "İstanbul"), ("ısparta", "Isparta"), ("naive", "naïve"),
        ("OPS-1207", "OPS-1207 done"), ("#123", "#123 is fixed"), ("123", "#123 is fixed"),
        ("#123", "roost#123"), ("error.log", "see /var/log/app_error.log"), ("don't", "don’t panic"),
        ("dont", "don't panic"), ("2.3.1", "v2.3.1 is out"), ("v2.3.1", "v2.3.1 is out"),
        ("v2", "v2.3.1 is out"), ("C++", "I write C++"), ("c++", "C++17 rocks"), ("C#", "in C#."),
        ("C", "vitamin C"), ("node.js", "use node.js"), ("l'équipe", "toute l’équipe"),
        ("équipe", "toute l’équipe"), ("o'brien", "ask O’Brien"), ("obrien", "ask O'Brien"),
        ("brien", "ask O'Brien"), ("plugins", "plugins++"), ("plugin", "plugins# 2"), ("+1", "+1 from me"),
        ("ส\u{E34}นค\u{E49}า", "ราคาส\u{E34}นค\u{E49}าว\u{E31}นน\u{E35}\u{E49}"),
        ("น\u{E49}ำ", "ด\u{E37}\u{E48}มน\u{E49}ำ"), ("数据库", "我们的数据库坏了"), ("会議", "明日の会議は10時です"),
        ("ពេល", "ពេលព\u{17D2}រ\u{17B9}ក"), ("ပြည\u{103A}", "မြန\u{103A}မာပြည\u{103A}"),
        ("कोड", "कोड द\u{947}खो"), ("क\u{93C}लम", "कलम"), ("বাংলা", "বাংলা ভাষা"),
        ("std::sync::Arc", "use std::sync::Arc now"), ("__init__", "see __init__.py"),
        ("user@example.com", "mail user@example.com"), ("20°", "20°C"), ("100€", "100 €"), ("ø", "Ø"),
        ("한글", "\u{1112}\u{1161}\u{11AB}\u{1100}\u{1173}\u{11AF}.txt"),
        ("\u{1112}\u{1161}\u{11AB}\u{1100}\u{1173}\u{11AF}", "한글"), ("ガイド", "カ\u{3099}イト\u{3099}"),
        ("パン", "ハ\u{309A}ン"), ("café", "cafe\u{301}"), ("a\u{30A}ngstro\u{308}m", "Ångström"),
        ("и\u{306}од", "йод"), ("năm", "na\u{306}m"),
    ]

    private static let different: [(query: String, text: String)] = [
        ("🎉", "a party"), ("💻", "👩\u{200D}💻"), ("🇩🇪", "🇩🇰 🇪🇪"), ("की", "मीटि\u{902}ग का समय"),
        ("मी", "मीटि\u{902}ग"), ("воина", "война"), ("カ", "ガイド"), ("#123", "123 people"),
        ("error.log", "errors in the log"), ("don't", "ask Don"), ("don", "don't panic"),
        ("2.3.1", "2 of 31 done"), ("2.3.1", "2.3.10"), ("C++", "vitamin C"), ("C#", "in C"), ("C", "css"),
        ("node.js", "a js node"), ("+1", "1 from me"), ("+1", "1+1"), ("สน", "ส\u{E34}นค\u{E49}า"),
    ]

    @Test func `another form of a text is the same text`() throws {
        let found = try self.found(Self.same.map(\.query), in: Self.same.map(\.text))
        for (place, pair) in Self.same.enumerated() {
            #expect(found[place].contains(place), "\(pair.query) does not find \(pair.text)")
        }
    }

    @Test func `what only looks like it is another text`() throws {
        let found = try self.found(Self.different.map(\.query), in: Self.different.map(\.text))
        for (place, pair) in Self.different.enumerated() {
            #expect(!found[place].contains(place), "\(pair.query) finds \(pair.text)")
        }
    }

    @Test func `a phrase and a prefix are taken as they are written`() throws {
        let shard = try self.folder.shard(["deploy it", "deployed it", "deployment"])
        func found(_ words: SearchWords) throws -> [UInt64] {
            try self.seqs(shard, [SearchTerm(words: words, isExcluded: false)])
        }
        #expect(try found(.word("deploy")) == [3, 2])
        #expect(try found(.phrase("deploy")) == [2] && found(.phrase("deployed it")) == [3])
        #expect(try found(.prefix("deploy")) == [4, 3, 2] && found(.prefix("deploye")) == [3])
        // Without a word is without that word.
        let terms = [
            SearchTerm(words: .word("it"), isExcluded: false), SearchTerm(words: .word("deploy"), isExcluded: true),
        ]
        #expect(try self.seqs(shard, terms) == [3])
    }

    @Test func `by relevance the word itself comes before its other forms`() throws {
        let shard = try self.folder.shard([
            "we should talk about when to deploy this on the old machines", "deployed deployed deployed", "deploys",
        ])
        #expect(try self.seqs(shard, "deploy", .relevance).first == 2)
        #expect(try self.seqs(shard, "deployed", .relevance).first == 3)
        #expect(try Set(self.seqs(shard, "deploying", .relevance)) == [2, 3, 4])
    }

    @Test func `a command with an option finds itself, and an exclusion excludes`() throws {
        let shard = try self.folder.shard(["rm -rf /tmp", "rm rf", "rm it"])
        let terms = [
            SearchTerm(words: .word("rm"), isExcluded: false), SearchTerm(words: .word("rf"), isExcluded: true),
        ]
        #expect(try self.seqs(shard, terms) == [4, 2])
        #expect(try self.seqs(shard, [terms[1]]) == [4, 2])
    }

    @Test(
        arguments: [
            ("zurich", "in Zu\u{308}rich <now>", "in <mark>Zu\u{308}rich</mark> &lt;now&gt;"),
            ("c++", "I write C++, yes", "I write <mark>C++</mark>, yes"),
            ("deploy", "was deployed today", "was <mark>deployed</mark> today"),
            ("thanks", "🎉thanks🙂", "🎉<mark>thanks</mark>🙂"), ("👍", "ok 👍🏽!", "ok <mark>👍🏽</mark>!"),
            ("#42", "see #42.", "see <mark>#42</mark>."), ("don't", "I don’t", "I <mark>don’t</mark>"),
            (
                "ガイド", "「\u{30AB}\u{3099}\u{30A4}\u{30C8}\u{3099}」",
                "「<mark>\u{30AB}\u{3099}\u{30A4}\u{30C8}\u{3099}</mark>」"
            ),
            ("office", "the o\u{FB03}ce", "the <mark>o\u{FB03}ce</mark>"),
        ] as [(String, String, String)])
    func `what is marked is the text as it was written`(query: String, text: String, html: String) throws {
        let shard = try self.folder.shard([text])
        for order in SearchOrder.allCases {
            let hits = try self.hits(shard, [SearchTerm(words: .word(query), isExcluded: false)], order)
            #expect(hits.map(\.highlight) == [html])
        }
    }

    @Test func `any bytes are cut, and a text is found by itself`() throws {
        var chance = SeededGenerator(seed: 5)
        let pieces: [String] = [
            "a", "B", "ing", "ed", "é", "e\u{301}", "'", "’", "+", "++", "#", "-", "1", " ", "🎉", "\u{200D}",
            "\u{FE0F}", "की", "한", "\u{1100}",
            "\u{1161}", "カ", "\u{3099}", "ß", "ﬃ", "n't", "v2", "\u{306}", "и", "ge", "t", "\u{17D2}", "ក", "𝐛",
            "\u{E0067}", "🇩", "\u{1}",
        ]
        let texts = (0..<190).map { _ in
            (0..<Int(chance.next() % 12 + 1)).map { _ in pieces[Int(chance.next() % UInt64(pieces.count))] }.joined()
        }
        let shard = try self.folder.shard(texts)
        for (place, text) in texts.enumerated() {
            let hits = try self.seqs(shard, [SearchTerm(words: .phrase(text), isExcluded: false)])
            // Some have no word at all.
            #expect(hits.contains(UInt64(place + 2)) || hits.isEmpty, "\(text.debugDescription)")
        }
        #expect(try shard.projection.isIndexExact())
    }

    @Test(arguments: ["cjk61_v1", "words_v2", "words_v3"])
    func `an index of an older form is made anew when its file is opened`(tokenizer: String) throws {
        let texts = ["Łódź 🎉", "deployed", "C++"]
        let shard = try self.folder.shard(texts, checksums: false)
        while try shard.projection.index() {}
        try shard.projection.execute(
            """
            DROP TABLE search;
            CREATE VIRTUAL TABLE search USING fts5(
                text, content='searchable', content_rowid='id', tokenize='\(tokenizer)');
            """)
        try shard.projection.close()
        let again = try Shard(self.folder.file)
        #expect(again.projection.wantsIndexing)
        for (place, query) in ["lodz 🎉", "deploy", "c++"].enumerated() {
            #expect(try self.seqs(again, query) == [UInt64(place + 2)])
        }
        let made = try again.projection.read { db in
            try String.fetchOne(db, sql: "SELECT sql FROM sqlite_schema WHERE name = 'search'")
        }
        #expect(made?.contains("'words_v4', columnsize=0") == true)
        try again.projection.close()
        // Once is enough.
        #expect(try !Shard(self.folder.file).projection.wantsIndexing)
    }
}
