import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

/// A page of a table that all shards hold a part of.
package struct MergedTable<Row: Wire & Sendable>: Sendable {
    package var page = TablePage<Row>.empty
    /// False if a shard was unavailable. Its rows are then missing from the page and from the counts.
    package var isComplete = true
}

extension ChatActions {
    /// A shard looks at all its rows on the replication loop. Asking in rounds lets messages pass in between.
    private static let tableRounds = 16

    package func peopleTable(
        _ filter: PeopleFilter, _ range: TableRange, viewer: Principal, _ consistency: Consistency
    ) async throws -> MergedTable<PersonRow> {
        var filter = filter
        filter.bots = self.chat.directory.accounts.botIDs
        if !filter.text.isEmpty {
            let query = FindAccounts(
                prefix: filter.text, after: "", limit: UInt32(ShardMachine.pageMax), includesDeactivated: true)
            filter.named = try await self.answer(query, .local).map(\.id)
        }
        return try await self.table(range, consistency) { [filter] in ListPeopleTable($0, filter, range, viewer: viewer)
        }
    }

    /// Merges the pages of all shards. A surviving replica answers for a shard without a leader.
    package func table<Asked: Query, Row>(
        _ range: TableRange, _ consistency: Consistency, _ query: @Sendable (ShardID) -> Asked
    ) async throws -> MergedTable<Row> where Asked.Answer == TablePage<Row> {
        guard self.hasFifthVersion else { throw Problem(.unsupportedVersion) }
        var table = MergedTable<Row>()
        var stopped = try await self.merge(self.chat.channelShards, into: &table.page, range, consistency, query)
        if consistency != .local { stopped = try await self.merge(stopped, into: &table.page, range, .local, query) }
        table.isComplete = stopped.isEmpty
        return table
    }

    /// - Returns: the shards that were unavailable.
    private func merge<Asked: Query, Row>(
        _ shards: [ShardID], into page: inout TablePage<Row>, _ range: TableRange, _ consistency: Consistency,
        _ query: @Sendable (ShardID) -> Asked
    ) async throws -> [ShardID] where Asked.Answer == TablePage<Row> {
        let size = max(2, shards.count / Self.tableRounds)
        var stopped: [ShardID] = []
        for start in stride(from: 0, to: shards.count, by: size) {
            try Task.checkCancellation()
            var reads = ReadSet()
            let asked = shards[start...].prefix(size).map { (shard: $0, pending: reads.add(query($0))) }
            let results = await self.chat.results(of: reads, consistency: consistency)
            for (shard, pending) in asked {
                switch results[pending] {
                case .success(let part): page.merge(part, in: range)
                case .failure(.unavailable): stopped.append(shard)
                case .failure(.refused(let refusal)): throw Problem(refusal)
                case .failure(let error): throw error
                }
            }
        }
        return stopped
    }

    /// For each webhook, what keeps it from posting.
    package func lostRights(of rows: [HookRow]) async throws -> [HookID: LostRight] {
        try await withThrowingTaskGroup(of: (hooks: [HookID], lost: LostRight?).self) { tasks in
            for (channel, ofChannel) in Dictionary(grouping: rows, by: \.channel.id) {
                for alike in Dictionary(grouping: ofChannel.map(\.hook), by: \.createdBy).values {
                    tasks.addTask { (alike.map(\.id), try await self.lostRight(of: alike[0], in: channel, .local)) }
                }
            }
            return try await tasks.reduce(into: [:]) { all, part in
                for hook in part.hooks { all[hook] = part.lost }
            }
        }
    }
}
