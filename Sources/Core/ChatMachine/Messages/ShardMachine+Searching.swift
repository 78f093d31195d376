import ChatModel
import ClusterModel

// Where a viewer's search may look.

extension ShardMachine {
    /// Channels that the viewer sees now and that may have such messages, of those asked for if any were; an index sees
    /// nothing else. Most shards have none of them: no file is touched there.
    func searchAnswer(_ shard: ShardID, _ searchRequest: SearchRequest, _ viewer: Principal) throws(Refusal)
        -> QueryOutcome<
            SearchMessages.Answer
        >
    {
        guard shard == self.shard else { throw .invalid }
        var channels: [ShardSearch.Channel] = []
        let excluded = Set(searchRequest.filters.excludedChannels)
        let authors: [UserID?] =
            searchRequest.filters.authors.isEmpty ? [searchRequest.author] : searchRequest.filters.authors
        func take(_ entry: ChannelEntry) {
            guard entry.isVisible(to: viewer), !excluded.contains(entry.record.id),
                authors.contains(where: {
                    entry.index.mayHaveMessage(by: $0, after: searchRequest.after, before: searchRequest.before)
                })
            else { return }
            channels.append(ShardSearch.Channel(id: entry.record.id, head: entry.record.seq))
        }
        if searchRequest.channels.isEmpty {
            for entry in self.channels.values { take(entry) }
        } else {
            for channel in Set(searchRequest.channels) { if let entry = self.channels[channel] { take(entry) } }
        }
        guard !channels.isEmpty else { return .answer(([], isComplete: true)) }
        return .needsHistory(.search(ShardSearch(channels: channels, request: searchRequest)))
    }
}
