import ChatModel
import ClusterModel
import HashTreeCollections

/// Turns `is:bot` into a filter of authors, which the index has terms for.
///
/// Imported and deleted webhooks have no record, so they are found as the authors that have no person's account.
package struct SearchedBots: Sendable {
    private let authors: [AuthorTable]
    private let isPerson: @Sendable (UserID) -> Bool

    /// Copies no table, so that it can run on the replication loop.
    package init(of search: ShardSearch, in machine: ShardMachine, directory: ShardMachine) {
        self.authors = search.channels.compactMap { machine.channels[$0.id]?.index.authors }
        self.isPerson = { [accounts = directory.accounts, bots = directory.bots] in
            accounts.keys.contains($0) && !bots.keys.contains($0)
        }
    }

    /// Looks at every author of the channels, so it must not run on the replication loop.
    package func narrowing(_ search: ShardSearch) -> ShardSearch {
        var request: SearchRequest = search.request
        var bots: Set<UserID> = Set(self.authors.lazy.flatMap(\.all)).filter { !self.isPerson($0) }
        if request.filters.isByBot == true {
            if !request.filters.authors.isEmpty { bots.formIntersection(request.filters.authors) }
            // An empty list would mean anyone. Nobody has the id 0.
            request.filters.authors = bots.isEmpty ? [UserID(high: 0, low: 0)] : bots.sorted()
        } else {
            request.filters.excludedAuthors += bots.sorted()
        }
        return ShardSearch(channels: search.channels, request: request, step: search.step)
    }
}
