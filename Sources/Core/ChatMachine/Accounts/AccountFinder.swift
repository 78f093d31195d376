import CSearchWords
import ChatModel
import ClusterModel

/// Finds accounts by words of their user names and display names, in any order and in the form in which texts are found:
/// `müller zo` finds Zoë Muller.
///
/// For answers only. It folds by the tables of Unicode that this build has, so it is no part of what is decided, and
/// two of them are equal whatever they hold.
struct AccountFinder: Sendable, Equatable {
    /// Of a word more are not looked at; user names are never cut short.
    static let matchesMax = 5_000
    private static let wordsMax = 32

    private struct Word: Sendable, Comparable {
        let text: [UInt8]
        let user: UserID

        static func < (left: Word, right: Word) -> Bool {
            left.text == right.text ? left.user < right.user : left.text.lexicographicallyPrecedes(right.text)
        }
    }

    /// All accounts in the order of their names' bytes.
    private var names: [Word] = []
    private var words: [Word] = []

    static func == (_: AccountFinder, _: AccountFinder) -> Bool { true }

    mutating func insert(_ account: AccountRecord) {
        Self.insert(Word(text: Array(account.username.utf8), user: account.id), into: &self.names)
        for word in Self.words(of: account) { Self.insert(word, into: &self.words) }
    }

    mutating func remove(_ account: AccountRecord) {
        Self.remove(Word(text: Array(account.username.utf8), user: account.id), from: &self.names)
        for word in Self.words(of: account) { Self.remove(word, from: &self.words) }
    }

    /// Whose user names begin with `prefix`, or whose names have for each of its words one that begins so, and whose user
    /// names stand after `after`; in the order of the user names. Those that `isWanted` refuses are left out.
    func find(
        prefix: String, after: String, limit: Int, account: (UserID) -> AccountRecord?,
        isWanted: (AccountRecord) -> Bool
    ) -> [AccountRecord] {
        let after = Array(after.utf8)
        let folded = Array(prefix.lowercased().utf8)
        var found: [AccountRecord] = []
        func take(_ user: UserID) -> Bool {
            guard let account = account(user), isWanted(account) else { return false }
            found.append(account)
            return true
        }
        var left = limit
        for name in self.names[self.start(folded, after)...] {
            guard left > 0, name.text.starts(with: folded) else { break }
            if take(name.user) { left -= 1 }
        }
        let wanted = Self.words(of: prefix)
        // The longest is in the fewest names.
        guard let longest = wanted.max(by: { $0.count < $1.count }) else { return found }
        let first = self.words.place(of: Word(text: longest, user: UserID(high: 0, low: 0)), by: \.self).index
        for word in self.words[first...].prefix(Self.matchesMax) {
            guard word.text.starts(with: longest) else { break }
            guard let account = account(word.user), after.lexicographicallyPrecedes(Array(account.username.utf8)) else {
                continue
            }
            if wanted.count == 1 || Self.hasAll(wanted, account) { _ = take(word.user) }
        }
        found.sort { Array($0.username.utf8).lexicographicallyPrecedes(Array($1.username.utf8)) }
        var page: [AccountRecord] = []
        for account in found where page.last?.id != account.id && page.count < limit { page.append(account) }
        return page
    }

    /// The first name that begins with `prefix` or later, and stands after `after`.
    private func start(_ prefix: [UInt8], _ after: [UInt8]) -> Int {
        let start = self.names.place(of: Word(text: prefix, user: UserID(high: 0, low: 0)), by: \.self).index
        guard !after.isEmpty else { return start }
        let end = Word(text: after, user: UserID(high: .max, low: .max))
        let (place, isPresent) = self.names.place(of: end, by: \.self)
        return max(start, isPresent ? place + 1 : place)
    }

    private static func hasAll(_ wanted: [[UInt8]], _ account: AccountRecord) -> Bool {
        let words = Self.words(of: account)
        return wanted.allSatisfy { prefix in words.contains { $0.text.starts(with: prefix) } }
    }

    /// Different words of both names. The display name is bounded in bytes before it is folded.
    private static func words(of account: AccountRecord) -> [Word] {
        var words = Self.words(of: account.username, isName: true)
        if account.displayName.utf8.count <= FormLimits.displayNameBytesMax {
            words += Self.words(of: account.displayName, isName: true)
        }
        var different: [Word] = []
        for text in words where different.count < Self.wordsMax {
            let word = Word(text: text, user: account.id)
            if !different.contains(word) { different.append(word) }
        }
        return different
    }

    /// - Parameter isName: whether it is found by more than its words: O'Brien by `obrien`.
    private static func words(of text: String, isName: Bool = false) -> [[UInt8]] {
        var words: [[UInt8]] = []
        var text = text
        text.withUTF8 { bytes in
            withUnsafeMutablePointer(to: &words) { words in
                bytes.withMemoryRebound(to: CChar.self) { bytes in
                    _ = search_words_cut(
                        bytes.baseAddress, Int32(bytes.count), isName ? search_words_document : search_words_exact,
                        words
                    ) { words, _, token, count, _, _ in
                        let word = UnsafeRawBufferPointer(start: token, count: Int(count))
                        // Plurals and tenses are for texts: their stems begin with a 1.
                        if word.first != 1 {
                            words?.assumingMemoryBound(to: [[UInt8]].self).pointee.append(Array(word))
                        }
                        return 0
                    }
                }
            }
        }
        return words
    }

    private static func insert(_ word: Word, into words: inout [Word]) {
        let (place, isPresent) = words.place(of: word, by: \.self)
        if !isPresent { words.insert(word, at: place) }
    }

    private static func remove(_ word: Word, from words: inout [Word]) {
        let (place, isPresent) = words.place(of: word, by: \.self)
        if isPresent { words.remove(at: place) }
    }
}
