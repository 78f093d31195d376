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

    package init(hits: [SearchHit], isIndexed: Bool, hasAllShards: Bool) {
        self.hits = hits
        self.isIndexed = isIndexed
        self.hasAllShards = hasAllShards
    }
}

extension ChatService {
    package func groupedByShard(_ channels: [ChannelID]) -> [[ChannelID]] {
        Array(Dictionary(grouping: channels) { self.shard(of: $0) }.values)
    }

    /// Asks about all `groups` at once. A group must lie in one shard. Any other failure than `unavailable` is thrown.
    package func askAvailable<Answer: Sendable>(
        _ groups: [[ChannelID]], _ ask: @escaping @Sendable ([ChannelID]) async throws(ServiceError) -> Answer
    ) async throws(ServiceError) -> Partial<[Answer]> {
        let results = await withTaskGroup(of: ([ChannelID], Result<Answer, ServiceError>).self) { tasks in
            for group in groups {
                tasks.addTask {
                    do throws(ServiceError) {
                        return (group, .success(try await ask(group)))
                    } catch {
                        return (group, .failure(error))
                    }
                }
            }
            return await tasks.reduce(into: []) { $0.append($1) }
        }
        var answers: [Answer] = []
        var unavailable: [ChannelID] = []
        for (group, result) in results {
            if case .failure(.unavailable) = result { unavailable += group } else { answers.append(try result.get()) }
        }
        return Partial(answers, unavailable: unavailable)
    }

    /// For services without shards that can stop.
    package func searchAvailable(
        _ request: SearchRequest, viewer: Principal, consistency: Consistency
    ) async throws(ServiceError) -> PartialSearch {
        let found = try await self.answer(SearchMessages(.directory, request, viewer: viewer), consistency: consistency)
        return PartialSearch(hits: found.hits, isIndexed: found.isComplete, hasAllShards: true)
    }
}
