import ChatModel
import ClusterModel

/// One event in a `MessageIndex`: bits 0–26 the author's number, 27–31 flags, 32–63 milliseconds since the block's first.
struct IndexWord: Sendable {
    enum Flag: UInt64 {
        /// A reply that counts as a message of the channel too. It does not have the flag `reply`.
        case replyInChannel = 0x0800_0000
        case deleted = 0x1000_0000
        case broadcast = 0x2000_0000
        case mentions = 0x4000_0000
        case reply = 0x8000_0000
    }

    private static let authorMask: UInt64 = 0x07FF_FFFF
    private var bits: UInt64 = 0

    /// An event that is no message.
    init() {}

    init(author: UInt32) { self.bits = UInt64(author) & Self.authorMask }

    /// 0 for an event that is no message.
    var author: UInt32 { UInt32(truncatingIfNeeded: self.bits & Self.authorMask) }
    var isMessage: Bool { self.author != 0 }
    var isLive: Bool { self.isMessage && !self.has(.deleted) }
    var isLiveReply: Bool { self.isLive && self.has(.reply) }

    func has(_ flag: Flag) -> Bool { self.bits & flag.rawValue != 0 }

    mutating func set(_ flag: Flag, _ on: Bool) {
        if on { self.bits |= flag.rawValue } else { self.bits &= ~flag.rawValue }
    }

    var milliseconds: UInt32 {
        get { UInt32(truncatingIfNeeded: self.bits >> 32) }
        set { self.bits = self.bits & 0xFFFF_FFFF | UInt64(newValue) << 32 }
    }
}

/// The events of one page in a `MessageIndex`.
struct IndexBlock: Sendable {
    private let start: Timestamp
    var words: [IndexWord]
    /// Live messages above the index's floor, and the replies among them.
    var live: UInt16 = 0
    var liveReplies: UInt16 = 0
    /// Whether any word is a message, even a deleted one or one below the floor.
    private(set) var hasMessages = false
    /// Whole times, once one of them did not fit into its word.
    private var times: [Timestamp] = []
    private(set) var newest: Timestamp
    var replies = ReplyTable()
    /// Set while the page is on disk. The block has no words, times or replies then.
    private(set) var outline: BlockOutline?
    /// The same, without a copy of the outline.
    private(set) var isOnDisk = false

    /// - Parameter padding: places below the floor, of which nothing is known.
    init(startingAt start: Timestamp, padding: Int) {
        self.start = start
        self.newest = start
        self.words = Array(repeating: IndexWord(), count: padding)
    }

    init(_ outline: BlockOutline) {
        self.init(startingAt: outline.events.times.upperBound, padding: 0)
        (self.outline, self.isOnDisk, self.hasMessages) = (outline, true, !outline.authors.isEmpty)
        self.live = UInt16(outline.events.messages(from: 0))
        self.liveReplies = UInt16(outline.events.replies(from: 0))
    }

    /// - Precondition: the root is not after the block.
    func mayHaveReplies(to root: UInt32) -> Bool {
        self.outline?.mayHaveReplies(to: root) ?? !self.replies.replies(to: root).isEmpty
    }

    /// - Parameter author: the number of the mark's author.
    mutating func append(_ mark: MessageIndex.Mark, at seq: UInt64, author: UInt32?) {
        var word = IndexWord()
        if let author {
            word = IndexWord(author: author)
            word.set(.deleted, mark.isDeleted)
            word.set(.mentions, mark.mentions)
            word.set(.broadcast, mark.isBroadcast)
            if let root = mark.root(at: seq) {
                word.set(mark.isAlsoInChannel ? .replyInChannel : .reply, true)
                self.replies.add(UInt32(truncatingIfNeeded: seq), to: UInt32(truncatingIfNeeded: root))
            }
        }
        self.append(word, at: mark.at)
    }

    private mutating func append(_ word: IndexWord, at time: Timestamp) {
        var word = word
        self.newest = max(self.newest, time)
        let (past, overflows) = time.milliseconds.subtractingReportingOverflow(self.start.milliseconds)
        if self.times.isEmpty, !overflows, let short = UInt32(exactly: past) {
            word.milliseconds = short
        } else {
            if self.times.isEmpty { self.times = self.words.indices.map { self.time($0) } }
            self.times.append(time)
        }
        self.words.append(word)
        if word.isMessage { self.hasMessages = true }
        guard word.isLive else { return }
        self.live += 1
        if word.has(.reply) { self.liveReplies += 1 }
    }

    /// What `append` at this place will touch.
    mutating func prefetch(_ place: Int) { withUnsafePointer(to: &self.words) { Prefetch.array($0, at: place) } }

    func time(_ place: Int) -> Timestamp {
        guard self.times.isEmpty || place >= self.times.count else { return self.times[place] }
        return self.start.advanced(byMilliseconds: Int64(self.words[place].milliseconds))
    }

}

/// The authors of one channel's messages, by numbers from 1 in the order of their first one.
struct AuthorTable: Sendable {
    /// So few are searched in order. Most conversations then need no dictionary.
    private static let unindexedMax: Int = 8

    /// Empty until there are more than `unindexedMax` authors.
    private var numbers: [UserID: UInt32] = [:]
    private var entries: [(author: UserID, lastSeq: UInt64)] = []
    /// Of the last message's author; 0 before the first.
    private var lastNumber: UInt32 = 0

    var all: [UserID] { self.entries.map(\.author) }

    /// nil for 0 and numbers that nobody has.
    subscript(number: UInt32) -> UserID? {
        number > 0 && number <= self.entries.count ? self.entries[Int(number) - 1].author : nil
    }

    func number(of author: UserID) -> UInt32? {
        guard self.numbers.isEmpty else { return self.numbers[author] }
        return self.entries.firstIndex { $0.author == author }.map { UInt32($0 + 1) }
    }

    func lastSeq(of author: UserID) -> UInt64? { self.number(of: author).map { self.entries[Int($0) - 1].lastSeq } }
    func hasMessage(after seq: UInt64, notBy author: UserID) -> Bool {
        self.entries.contains { $0.lastSeq > seq && $0.author != author }
    }

    mutating func prefetch() {
        let last = max(Int(self.lastNumber) - 1, 0)
        withUnsafePointer(to: &self.entries) { Prefetch.array($0, at: last) }
    }

    /// A number for `author`, who writes `seq`.
    mutating func number(of author: UserID, posting seq: UInt64) -> UInt32 {
        // Who wrote last goes on, most often.
        if self.lastNumber > 0, self.entries[Int(self.lastNumber) - 1].author == author {
            self.entries[Int(self.lastNumber) - 1].lastSeq = seq
            return self.lastNumber
        }
        if let number = self.number(of: author) {
            self.entries[Int(number) - 1].lastSeq = seq
            self.lastNumber = number
            return number
        }
        self.entries.append((author, seq))
        // A channel with 2^27 authors would need 5 GB for this table alone.
        let number = UInt32(truncatingIfNeeded: self.entries.count)
        if self.entries.count > Self.unindexedMax {
            for place in self.numbers.count..<self.entries.count {
                self.numbers[self.entries[place].author] = UInt32(truncatingIfNeeded: place + 1)
            }
        }
        self.lastNumber = number
        return number
    }
}

/// Which messages answer which: both ways, ascending.
struct ReplyTable: Sendable {
    private var replySeqs: [UInt32] = []
    /// Of the reply at the same place.
    private var roots: [UInt32] = []
    private var byRoot: [UInt32: [UInt32]] = [:]

    mutating func add(_ reply: UInt32, to root: UInt32) {
        self.replySeqs.append(reply)
        self.roots.append(root)
        self.byRoot[root, default: []].append(reply)
    }

    func root(of reply: UInt32) -> UInt32? {
        let (place, isPresent) = self.replySeqs.place(of: reply, by: \.self)
        return isPresent ? self.roots[place] : nil
    }

    func replies(to root: UInt32) -> [UInt32] { self.byRoot[root] ?? [] }

    /// Forgets the replies through `seq`; later ones of a root that went stay.
    mutating func trim(through seq: UInt32) {
        let gone = self.replySeqs.place(of: seq + 1, by: \.self).index
        for place in 0..<gone {
            let root = self.roots[place]
            guard var replies = self.byRoot[root] else { continue }
            replies.removeFirst(replies.place(of: seq + 1, by: \.self).index)
            self.byRoot[root] = replies.isEmpty ? nil : replies
        }
        self.replySeqs.removeFirst(gone)
        self.roots.removeFirst(gone)
    }
}
