import ChatModel
import ClusterModel

// Summaries are derived. A release that changes this form stores them in a new table and drops the old one.

extension PageSummary: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.outline)
        writer.write(self.authors)
        writer.write(self.broadcasts)
        writer.write(self.setbacks)
        writer.write(self.earlierThreads)
        writer.write(self.pins)
        writer.write(self.hasThreads)
        writer.write(self.followers)
        writer.write(self.activity != nil)
        if let activity = self.activity { writer.write(times: activity) }
        writer.write(self.openFollows)
        writer.write(self.leftThreads)
        writer.write(UInt16(self.repliesInChannel.count))
        for seq in self.repliesInChannel { writer.writeVariable(seq) }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(outline: try reader.read())
        self.authors = try reader.readArray(bytesEach: 19)
        self.broadcasts = try reader.readArray(bytesEach: 17)
        self.setbacks = try reader.readArray(bytesEach: 9)
        self.earlierThreads = try reader.readArray(bytesEach: 19)
        self.pins = try reader.readArray(bytesEach: 2)
        self.hasThreads = try reader.read(Bool.self)
        self.followers = try reader.readArray(bytesEach: 18)
        if try reader.read(Bool.self) { self.activity = try reader.readTimes() }
        self.openFollows = try reader.readArray(bytesEach: 19)
        self.leftThreads = try reader.readArray(bytesEach: 17)
        for _ in 0..<(try reader.read(UInt16.self)) { self.repliesInChannel.append(try reader.readVariable()) }
        let seqs: ClosedRange<UInt64> = self.seqs
        guard self.authors.allSatisfy({ seqs.contains($0.lastSeq) }),
            self.broadcasts.allSatisfy({ seqs.contains($0.seq) }),
            self.earlierThreads.allSatisfy({ $0.root < seqs.lowerBound }),
            self.followers.isEmpty == (self.activity == nil)
        else { throw .invalid("PageSummary") }
    }
}

extension PageOutline: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(UInt32(self.seqs.lowerBound))
        writer.write(UInt16(self.seqs.count))
        writer.write(self.firstAt)
        writer.write(self.lastAt)
        writer.write(times: self.times)
        writer.write(self.lastMainAt)
        writer.writeVariable(self.lastAuthorFrom)
        for word in self.live + self.liveReplies { writer.write(word) }
    }

    init(from reader: inout ByteReader) throws(WireError) {
        let first: UInt64 = UInt64(try reader.read(UInt32.self))
        let count: UInt64 = UInt64(try reader.read(UInt16.self))
        guard first > 0, count > 0 else { throw .invalid("PageOutline.seqs") }
        let seqs: ClosedRange<UInt64> = first...first + count - 1
        self.init(
            seqs: seqs, firstAt: try reader.read(), lastAt: try reader.read(), times: try reader.readTimes(),
            lastMainAt: try reader.readOptional(), lastAuthorFrom: try reader.readVariable(),
            live: try reader.readWords(Self.wordCount(seqs)), liveReplies: try reader.readWords(Self.wordCount(seqs)))
    }
}

extension PageSummary.Author: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.writeVariable(self.lastSeq)
        writer.write(self.mainCount)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(user: try reader.read(), lastSeq: try reader.readVariable(), mainCount: try reader.read())
    }
}

extension PageSummary.Broadcast: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.writeVariable(self.seq)
        writer.write(self.author)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(seq: try reader.readVariable(), author: try reader.read())
    }
}

extension MessageIndex.Setback: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.writeVariable(self.seq)
        writer.write(self.at)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(seq: try reader.readVariable(), at: try reader.read())
    }
}

extension PageSummary.EarlierThread: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.writeVariable(self.root)
        writer.writeVariable(self.last)
        writer.write(self.lastAuthor)
        writer.writeVariable(self.lastOfOthers)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            root: try reader.readVariable(), last: try reader.readVariable(), lastAuthor: try reader.read(),
            lastOfOthers: try reader.readVariable())
    }
}

extension PageSummary.Pin: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.writeVariable(self.seq)
        writer.writeVariable(self.event)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(seq: try reader.readVariable(), event: try reader.readVariable())
    }
}

extension PageSummary.Follower: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.count)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(user: try reader.read(), count: try reader.read())
    }
}

extension PageSummary.OpenFollow: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.writeVariable(self.root)
        writer.writeVariable(self.readSeq)
        writer.write(self.isUnread)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            user: try reader.read(), root: try reader.readVariable(), readSeq: try reader.readVariable(),
            isUnread: try reader.read(Bool.self))
    }
}

extension PageSummary.LeftThread: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.writeVariable(self.root)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(user: try reader.read(), root: try reader.readVariable())
    }
}

extension ByteWriter {
    fileprivate mutating func write(times: ClosedRange<Timestamp>) {
        self.write(times.lowerBound)
        self.write(times.upperBound)
    }
}

extension ByteReader {
    fileprivate mutating func readTimes() throws(WireError) -> ClosedRange<Timestamp> {
        let (oldest, newest): (Timestamp, Timestamp) = (try self.read(), try self.read())
        guard oldest <= newest else { throw .invalid("a range of times") }
        return oldest...newest
    }

    fileprivate mutating func readWords(_ count: Int) throws(WireError) -> [UInt64] {
        var words: [UInt64] = []
        words.reserveCapacity(count)
        for _ in 0..<count { words.append(try self.read(UInt64.self)) }
        return words
    }
}
