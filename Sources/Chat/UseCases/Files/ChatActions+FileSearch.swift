import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

// Files are found through the messages that carry them, in the search index. While an index cannot answer, their
// records are read instead, which finds only names.

extension ChatActions {
    /// Files that have each word in their name or text, in the viewer's channels or in those that the filters name.
    ///
    /// - Parameter matchesParts: whether words also match parts of words in texts. In names they always do.
    package func searchFiles(
        _ text: SearchText, from cursor: FileCursor?, limit: UInt32, zone: SearchZone?, matchesParts: Bool,
        paging: SearchPaging, viewer: Principal, _ consistency: Consistency
    ) async throws -> FilePage {
        try FileQuery.check(text)
        let plan = try await SearchPlan(text, limit: limit, zone: zone, SearchNames(self, viewer: viewer, consistency))
        guard var wanted = plan.request else { return FilePage(hasAllChannels: plan.hasAllShards) }
        let isInOneChannel = wanted.channels.count == 1
        if wanted.channels.isEmpty {
            let excluded = Set(wanted.filters.excludedChannels)
            wanted.channels = try await self.answer(GetSidebar(viewer.user), consistency).channels
                .filter { !excluded.contains($0) }
        }
        guard !wanted.channels.isEmpty else { return FilePage(hasAllChannels: plan.hasAllShards) }
        if matchesParts { wanted.terms = wanted.terms.map(\.asPart) }
        let query = FileQuery(text, wanted, usedWords: plan.usedWords, accounts: self.chat.directory.accounts)
        var page: FilePage
        if let indexed = try await self.indexedFiles(query, from: cursor, paging: paging, viewer, consistency) {
            page = indexed
        } else {
            page = try await self.recordedFiles(query, before: cursor?.recordsBefore, viewer, consistency)
            if isInOneChannel, !page.hasAllChannels { throw ServiceError.unavailable(retryAfterSeconds: 1) }
            page.lacksTexts = !wanted.terms.isEmpty
        }
        page.hasAllChannels = page.hasAllChannels && plan.hasAllShards
        page.name = query.name ?? ""
        page.terms = wanted.terms.filter { !$0.isExcluded }
        return page
    }

    /// The files of a channel, or those whose names have the words of `name`.
    package func channelFiles(
        in channel: ChannelID, matching name: String?, from cursor: FileCursor?, limit: UInt32, viewer: Principal,
        _ consistency: Consistency
    ) async throws -> FilePage {
        if let name, self.hasSixthVersion {
            // A search leaves out a channel that the viewer may not see, whereas this list refuses it.
            _ = try await self.answer(ListFiles(in: channel, for: viewer, limit: 1), consistency)
            let query = FileQuery(name: name, in: channel, limit: limit)
            if let page = try await self.indexedFiles(query, from: cursor, paging: .full, viewer, consistency) {
                guard page.hasAllChannels else { throw ServiceError.unavailable(retryAfterSeconds: 1) }
                return page
            }
        }
        let files = try await self.listFiles(
            ListFiles(in: channel, for: viewer, before: cursor?.recordsBefore, matching: name, limit: limit),
            consistency)
        let next: FileCursor? = files.count == Int(limit) ? files.last.map { .records(before: $0.id) } : nil
        return FilePage(hits: files.map { ($0, "") }, next: next)
    }

    /// - Returns: nil if the records must be read instead.
    private func indexedFiles(
        _ query: FileQuery, from cursor: FileCursor?, paging: SearchPaging, _ viewer: Principal,
        _ consistency: Consistency
    ) async throws -> FilePage? {
        switch cursor {
        case .records: return nil
        case .index(let start, let shown):
            return try await self.indexedFiles(query, from: start, shown: shown, paging: paging, viewer, consistency)
        case nil:
            guard self.hasSixthVersion else { return nil }
            do {
                return try await self.indexedFiles(
                    query, from: SearchCursor(), shown: nil, paging: paging, viewer, consistency)
            } catch let problem as Problem where problem.code == .searchBehind {
                return nil
            }
        }
    }

    /// The most hits that a search of messages returns.
    private static let candidatesMax: UInt32 = 200

    private func indexedFiles(
        _ query: FileQuery, from start: SearchCursor, shown: FileID?, paging: SearchPaging, _ viewer: Principal,
        _ consistency: Consistency
    ) async throws -> FilePage {
        let limit = Int(query.wanted.limit)
        var request = query.request
        // One more tells whether there is a next page.
        request.limit = min(query.wanted.limit + 1, Self.candidatesMax)
        var page = FilePage()
        var cursor = start
        // A candidate may have no matching file, so a page can take several rounds.
        for _ in 0..<(paging == .full ? 20 : 4) {
            try Task.checkCancellation()
            let found = try await self.searchPage(request, from: cursor, paging: paging, viewer: viewer, consistency)
            page.hasAllChannels = page.hasAllChannels && found.hasAllShards
            let decided = found.hits.prefix { !$0.files.contains(where: \.isUndecided) }
            for (message, file, excerpt) in try await self.records(of: decided, after: shown, viewer, consistency)
            where query.matches(file, postedAt: message.createdAt) {
                guard page.hits.count < limit else {
                    page.next = .index(SearchCursor(at: message), shown: page.hits.last?.file.id)
                    page.searchedBackTo = nil
                    return page
                }
                page.hits.append((file, excerpt))
            }
            let undecided = found.hits.dropFirst(decided.count).first?.message
            let next = undecided.map(SearchCursor.init(at:)) ?? found.next
            page.next = next.map { .index($0, shown: page.hits.last?.file.id ?? shown) }
            guard let next, page.hits.count < limit else {
                page.searchedBackTo = nil
                return page
            }
            page.searchedBackTo = undecided?.createdAt ?? found.searchedBackTo ?? found.hits.last?.message.createdAt
            if undecided == nil, found.searchedBackTo != nil { break }
            cursor = next
            request.limit = min(4 * request.limit, Self.candidatesMax)
        }
        return page
    }

    /// The hits' files that the viewer may still see, in the order of a page.
    private func records(
        of hits: ArraySlice<SearchHit>, after shown: FileID?, _ viewer: Principal, _ consistency: Consistency
    ) async throws -> [(message: MessageView, file: FileRecord, excerpt: String)] {
        var reads = ReadSet()
        var asked: [(message: MessageView, excerpt: String, record: PendingResult<FileRecord?>)] = []
        for hit in hits {
            let end = hit.message.content.files.first { $0.id == shown }?.id
            for match in hit.files.sorted(by: { $0.file > $1.file }) where end.map({ match.file < $0 }) ?? true {
                let record: PendingResult<FileRecord?> = reads.add(GetFile(match.file, for: viewer)).map { $0 }
                asked.append((hit.message, match.excerpt, record.replacingRefusal(with: nil)))
            }
        }
        let results = await self.chat.results(of: reads, consistency: consistency)
        return try asked.compactMap { message, excerpt, record in
            try results[record].get().map { (message, $0, excerpt) }
        }
    }
}

extension SearchCursor {
    /// The next page begins with this message.
    fileprivate init(at message: MessageView) {
        let after = MessageID(channel: message.id.channel, seq: message.id.seq + 1)
        self.init(after: SearchPosition(rank: message.createdAt.milliseconds, message: after))
    }
}
