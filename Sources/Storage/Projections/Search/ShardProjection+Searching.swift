import CSearchTokenizer
import ChatMachine
import ChatModel
import ClusterModel
import Foundation
import GRDB

// Finding messages of one shard. What a viewer may see was decided on the machine's state before.

extension ShardProjection {
    /// How long one search may keep others from the connection of searches. Tests that count work raise it.
    @TaskLocal static var secondsMax: CLongLong = 1
    /// Steps of the index that one search waits for: more than what it may be behind, and what is written meanwhile.
    private static let stepsMax = SearchIndex.lagMax / PostingsWriter.removalsMax + 3

    /// The first messages that fit, in the order that is asked for, at most `limit`; or what is left of those that did.
    ///
    /// All that has been written is in the index before it is asked; `isComplete` is false when that, or the search
    /// itself, would take too long, or the index is being built anew.
    func hits(of search: ShardSearch) throws(ProjectionError) -> QueryAnswer {
        let found: [SearchHit]?
        switch search.step {
        case .messages(let messages):
            // What has changed since they were found is no hit here, and is found anew.
            found = try self.look(for: search) { db in try self.hits(messages, of: search, db) }
        case .everything, .positions:
            found = try self.catchUp() ? self.look(for: search) { db in try self.hits(of: search, db) } : nil
        }
        return .hits(found ?? [], isComplete: found != nil)
    }

    /// Where the first messages stand that fit, as the index has them: what has become of them is seen when they are read.
    package func positions(
        of search: ShardSearch
    ) throws(ProjectionError) -> FoundPositions {
        let found = try self.catchUp() ? self.look(for: search) { db in try self.positions(of: search, db) } : nil
        return found ?? FoundPositions([], isComplete: false)
    }

    /// - Returns: nil when the index is not whole or cannot test the filters yet, or the time was over.
    private func look<Value>(for search: ShardSearch, _ body: (Database) throws -> Value) throws(ProjectionError)
        -> Value?
    {
        let needsFileTerms: Bool = search.request.filters.needsFileTerms
        if needsFileTerms || search.request.terms.contains(where: \.isPart) { try self.renewTermsIfFew() }
        let end = Self.now() + Self.secondsMax * 1_000_000_000
        return try self.readForSearch { db in
            // In the same snapshot as the search: it may have begun since.
            guard try !SearchTodo.has(.isRebuilding, db) else { return nil }
            if search.request.needsPostings, try SearchLayout.read(db).usesLegacy { return nil }
            if needsFileTerms, try !TermsVersions(db).isCurrent { return nil }
            return try withUnsafePointer(to: end) { end in
                // Of this connection: whoever reads next has all the time.
                search_deadline_set(UnsafeMutableRawPointer(db.sqliteConnection), end)
                defer { search_deadline_set(UnsafeMutableRawPointer(db.sqliteConnection), nil) }
                do {
                    return try body(db)
                } catch let error as DatabaseError where error.resultCode == .SQLITE_INTERRUPT {
                    return nil
                }
            }
        }
    }

    private static func now() -> CLongLong {
        var time = timespec()
        clock_gettime(CLOCK_MONOTONIC, &time)
        return CLongLong(time.tv_sec) * 1_000_000_000 + CLongLong(time.tv_nsec)
    }

    /// - Returns: false when the index is too far behind to wait for it.
    private func catchUp() throws(ProjectionError) -> Bool {
        guard self.isIndexBehind else { return true }
        let rows: Int = try self.readForSearch { db in try SearchTodo.rows(db, notesMax: SearchIndex.lagMax + 1) }
        guard !IndexLag(rows: rows).isFarBehind else { return false }
        // Until the index has had everything at one moment: that moment is behind all that was written before.
        for _ in 0..<Self.stepsMax where try !self.indexStep() { return true }
        return false
    }

    private static func limit(_ request: SearchRequest) -> Int { max(1, Int(min(request.limit, 200))) }

    /// The channels by their numbers in this file; of the others it has nothing.
    private func channels(_ search: ShardSearch) -> [Int64: ShardSearch.Channel] {
        var channels: [Int64: ShardSearch.Channel] = [:]
        for channel in search.channels {
            if let number = self.number(of: channel.id) { channels[number] = channel }
        }
        return channels
    }

    private func reader(
        _ request: SearchRequest, _ channels: [Int64: ShardSearch.Channel], _ db: Database
    ) throws -> any IndexReader {
        guard try !SearchLayout.read(db).usesLegacy else { return LegacyReader(request, db) }
        // Someone who sees few of the shard's channels, such as a guest, searches as if with `in:`.
        let isNarrow = !request.channels.isEmpty || 4 * channels.count <= self.channelNumbers.count
        let channelsMax = request.channels.isEmpty ? PostingsReader.channelsMax : PostingsReader.namedChannelsMax
        return PostingsReader(
            request: request, channels: isNarrow && channels.count <= channelsMax ? channels.keys.sorted() : nil,
            places: request.filters.messages.isEmpty ? nil : self.places(of: request.filters.messages),
            excludedPlaces: Set(self.places(of: request.filters.excludedMessages)), db: db)
    }

    /// Of those that are in this shard.
    private func places(of messages: [MessageID]) -> [Int64] {
        Set(messages).compactMap { message in
            guard message.seq <= UInt64(UInt32.max), let number = self.number(of: message.channel) else { return nil }
            return EventRow.id(number, message.seq)
        }
    }

    private func positions(of search: ShardSearch, _ db: Database) throws -> FoundPositions {
        let (limit, channels) = (Self.limit(search.request), self.channels(search))
        let index = try self.reader(search.request, channels, db)
        let (found, horizon) = try Self.candidates(search.request, channels, limit: limit, index)
        let positions = found.prefix(limit).map { SearchPosition(rank: $0.rank, message: $0.message) }
        return FoundPositions(positions, isComplete: true, horizon: horizon)
    }

    private func hits(_ messages: [MessageID], of search: ShardSearch, _ db: Database) throws -> [SearchHit] {
        let channels = self.channels(search)
        let index = try self.reader(search.request, channels, db)
        let found = try Self.candidates(Array(messages.prefix(200)), channels, index)
        var files = FileMatcher(search.request)
        return try self.hits(found[...], search.request, channels, index, &files, db)
    }

    private func hits(of search: ShardSearch, _ db: Database) throws -> [SearchHit] {
        var request = search.request
        // This answer cannot say how far back it has looked.
        request.budget = nil
        let limit = Self.limit(request)
        let channels = self.channels(search)
        let index = try self.reader(request, channels, db)
        var files = FileMatcher(request)
        var hits: [SearchHit] = []
        while true {
            let found = try Self.candidates(request, channels, limit: limit, index).found
            var rest = found[...]
            while hits.count < limit, !rest.isEmpty {
                let page = rest.prefix(limit - hits.count)
                hits += try self.hits(page, request, channels, index, &files, db)
                rest = rest.dropFirst(page.count)
            }
            // Those that changed since the viewer's right was found are no hits: the next ones take their places.
            guard hits.count < limit, request.order == .newest, found.count == limit, let last = found.last else {
                return hits
            }
            request.position = SearchPosition(rank: last.rank, message: last.message)
        }
    }

    /// What these messages are now, those that are still there and still fit.
    private func hits(
        _ found: ArraySlice<Candidate>, _ request: SearchRequest, _ channels: [Int64: ShardSearch.Channel],
        _ index: any IndexReader, _ files: inout FileMatcher, _ db: Database
    ) throws -> [SearchHit] {
        guard let times = request.times() else { return [] }
        let heads = Dictionary(channels.values.map { ($0.id, $0.head) }, uniquingKeysWith: max)
        var views: [MessageID: MessageView] = [:]
        for (channel, page) in Dictionary(grouping: found, by: \.message.channel) {
            guard let number = self.number(of: channel), let head = heads[channel] else { continue }
            var events: [UInt64: DurableEvent] = [:]
            for seq in page.map(\.message.seq).sorted() where events[seq] == nil {
                for event in try Self.run(holding: seq, of: channel, number, db) { events[event.seq] = event }
            }
            let messages = page.compactMap { events[$0.message.seq] }
            for view in try Self.views(of: messages, channel, head, db) { views[view.id] = view }
        }
        var texts: [Int64: String] = [:]
        for candidate in found {
            guard let view = views[candidate.message], view.deletedAt == nil else { continue }
            texts[candidate.id] = SearchRow.plain(view.content.text)
        }
        // If the index has another text than the view, the viewer may not see that text yet.
        let pieces = try index.pieces(of: texts, within: times)
        return try found.compactMap { candidate in
            guard let view = views[candidate.message], let piece = pieces[candidate.id] else { return nil }
            return SearchHit(
                message: view, highlight: Highlight.html(piece),
                score: request.order == .relevance ? candidate.rank : 0, files: try files.matches(in: view, db))
        }
    }
}
