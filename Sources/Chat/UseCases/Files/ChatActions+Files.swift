import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

private struct FoundFiles: Sendable {
    var files: [FileRecord] = []
    /// Files with lower ids were not looked at in some channel; nil if all were.
    var reached: FileID?
    /// Shards that were unavailable.
    var stopped: Set<ShardID> = []

    mutating func add(_ other: FoundFiles) {
        self.files += other.files
        self.stopped.formUnion(other.stopped)
        self.reached = [self.reached, other.reached].compactMap { $0 }.max()
    }

    func page(_ limit: Int) -> (files: [FileRecord], next: FileID?) {
        let sure = self.files.filter { file in self.reached.map { file.id >= $0 } ?? true }.sorted { $0.id > $1.id }
        let page = Array(sure.prefix(limit))
        return (page, sure.count > limit ? page.last?.id : self.reached)
    }
}

extension ChatActions {
    /// Before data version 4 a message keeps the name of its deleted file.
    package func removeFile(_ file: FileID, by actor: Principal) async throws {
        guard self.chat.directory.registry.activeVersion >= .fourth,
            let message = try await self.answer(GetFile(file, for: actor)).message
        else { return try await self.performRepeatedly(RemoveFile(file, by: actor)) }
        try await self.messageChanges.remove(file, from: message, by: actor)
    }

    /// A whole page. Names are searched in steps, so that the shard's node does other work in between.
    package func listFiles(_ list: ListFiles, _ consistency: Consistency) async throws -> [FileRecord] {
        guard list.name != nil, self.chat.directory.registry.activeVersion >= .fifth else {
            return try await self.answer(list, consistency)
        }
        var files: [FileRecord] = []
        var before = list.before
        repeat {
            try Task.checkCancellation()
            let rest = ListFiles(
                in: list.channel, for: list.viewer, before: before, matching: list.name,
                limit: list.limit - UInt32(files.count))
            let step = try await self.answer(FindFiles(rest), consistency)
            files += step.files
            before = step.next
        } while before != nil && files.count < list.limit
        return files
    }

    /// Finds files by their names alone. It reads every record of the query's channels until the page is full.
    func recordedFiles(
        _ query: FileQuery, before cursor: FileID?, _ viewer: Principal, _ consistency: Consistency
    ) async throws -> FilePage {
        let found = try await self.files(query, in: query.wanted.channels, before: cursor, viewer, consistency)
        let (files, next) = found.page(Int(query.wanted.limit))
        return FilePage(
            hits: files.map { ($0, "") }, next: next.map { .records(before: $0) }, hasAllChannels: found.stopped.isEmpty
        )
    }

    /// Channels that are asked at the same time.
    private static let askedAtOnce = 16

    private func files(
        _ query: FileQuery, in channels: [ChannelID], before cursor: FileID?, _ viewer: Principal,
        _ consistency: Consistency
    ) async throws -> FoundFiles {
        try await withThrowingTaskGroup(of: FoundFiles.self) { group in
            var found = FoundFiles()
            for (place, channel) in channels.enumerated() {
                if place >= Self.askedAtOnce, let files = try await group.next() { found.add(files) }
                let shard = self.chat.shard(of: channel)
                guard !found.stopped.contains(shard) else { continue }
                group.addTask {
                    do {
                        return try await self.files(query, in: channel, before: cursor, viewer, consistency)
                    } catch let problem as Problem where problem.code == .notFound {
                        // Nothing is found in a channel that one may not see.
                        return FoundFiles()
                    } catch let error as ServiceError where error.isShardUnavailable {
                        return FoundFiles(stopped: [shard])
                    }
                }
            }
            for try await files in group { found.add(files) }
            return found
        }
    }

    /// Pages of a channel's files that one request looks through for those that pass its filters.
    private static let pagesMax = 20

    private func files(
        _ query: FileQuery, in channel: ChannelID, before cursor: FileID?, _ viewer: Principal,
        _ consistency: Consistency
    ) async throws -> FoundFiles {
        let (name, wanted) = (query.name, query.wanted)
        // Ids begin with the time at which their upload began, by the clock of some node.
        let latest = wanted.before.map { time in
            FileID(high: UInt64(max(time.milliseconds + Self.clocksMilliseconds, 0)) << 16, low: 0)
        }
        var before = [cursor, latest].compactMap { $0 }.min()
        var found: [FileRecord] = []
        for _ in 0..<Self.pagesMax {
            let page = try await self.listFiles(
                ListFiles(in: channel, for: viewer, before: before, matching: name, limit: Self.pageLength), consistency
            )
            for file in page {
                if let after = wanted.after, file.createdAt <= after { return FoundFiles(files: found) }
                if query.matches(file) { found.append(file) }
            }
            guard page.count == Int(Self.pageLength) else { return FoundFiles(files: found) }
            before = page.last?.id
            if found.count >= Int(wanted.limit) { break }
        }
        return FoundFiles(files: found, reached: before)
    }

    private static let pageLength: UInt32 = 200

    /// How far clocks of nodes may be apart.
    private static let clocksMilliseconds: Int64 = 3_600_000
}
