// Reads that go on without stopped shards, and say what they lack. Only for showing things to a person: whatever exports,
// holds, erases or revokes must fail instead.

import ChatMachine
import ChatModel
import ClusterModel

/// A result, and the channels that it leaves out because their shards are unavailable.
package struct Partial<Value: Sendable>: Sendable {
    package let available: Value
    /// Sorted.
    package let unavailable: [ChannelID]

    package init(_ available: Value, unavailable: some Sequence<ChannelID>) {
        self.available = available
        self.unavailable = Set(unavailable).sorted()
    }
}

package struct PartialSearch: Sendable {
    package let hits: [SearchHit]
    /// False if an index is behind. There are no hits then.
    package let isIndexed: Bool
    package let hasAllShards: Bool
    /// Set if the budget ended the search: it has left out the messages before this millisecond.
    package let horizon: Int64?

    package init(hits: [SearchHit], isIndexed: Bool, hasAllShards: Bool, horizon: Int64? = nil) {
        self.hits = hits
        self.isIndexed = isIndexed
        self.hasAllShards = hasAllShards
        self.horizon = horizon
    }
}

extension ReadSet {
    /// Adds a read for each group. A group must lie in one shard. Any failure but an unavailable shard fails the whole.
    package mutating func addAvailable<Answer>(
        _ groups: [[ChannelID]], _ add: (inout ReadSet, [ChannelID]) -> PendingResult<Answer>
    ) -> PendingResult<Partial<[Answer]>> {
        let parts = groups.map { (group: $0, pending: add(&self, $0)) }
        return PendingResult { results in
            var answers: [Answer] = []
            var unavailable: [ChannelID] = []
            for part in parts {
                switch results[part.pending] {
                case .success(let answer): answers.append(answer)
                case .failure(let error) where error.isShardUnavailable: unavailable += part.group
                case .failure(let error): return .failure(error)
                }
            }
            return .success(Partial(answers, unavailable: unavailable))
        }
    }
}

extension ChatService {
    /// Asks about all `groups` at once, as `ReadSet.addAvailable` describes.
    package func askAvailable<Answer>(
        _ groups: [[ChannelID]], consistency: Consistency = .linearizable,
        _ add: (inout ReadSet, [ChannelID]) -> PendingResult<Answer>
    ) async throws(ServiceError) -> Partial<[Answer]> {
        try await self.read(consistency: consistency) { $0.addAvailable(groups, add) }
    }

    package func groupedByShard(_ channels: [ChannelID]) -> [[ChannelID]] {
        channels.sortedGroups { self.shard(of: $0) }.map(\.value)
    }

    /// For services without shards that can stop.
    package func searchAvailable(
        _ request: SearchRequest, viewer: Principal, consistency: Consistency
    ) async throws(ServiceError) -> PartialSearch {
        let found = try await self.answer(SearchMessages(.directory, request, viewer: viewer), consistency: consistency)
        return PartialSearch(hits: found.hits, isIndexed: found.isComplete, hasAllShards: true)
    }
}
