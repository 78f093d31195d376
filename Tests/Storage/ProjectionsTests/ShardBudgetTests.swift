import ChatMachine
import ChatModel
import ClusterModel
import Testing

@testable import Projections

/// Where one shard stops when it has spent a search's budget.
@Suite struct ShardBudgetTests {
    private static let day: Int64 = 86_400_000
    private static let now: Int64 = 20_000 * Self.day
    private static let hidden = channel(2)

    /// 50 messages a day until `now`, the same at any size. Every second one is hidden from the viewer.
    private func filled(_ folder: Folder, _ count: Int) throws -> ShardProjection {
        let projection = try folder.projection("\(count)")
        var history = History()
        for age in (1...count).reversed() {
            let isHidden = age % 2 == 0
            history.post(
                "the cat and the dog conf\(age) \(isHidden ? "merger" : "lunch")", in: isHidden ? Self.hidden : general,
                at: Self.now - Int64(age) * Self.day / 50)
            if age % 500 == 1 { try history.write(to: projection) }
        }
        try projection.indexAll()
        return projection
    }

    private func find(_ request: SearchRequest, in projection: ShardProjection, budget: UInt32?) throws
        -> FoundPositions
    {
        var request = request
        request.budget = budget
        return try ShardProjection.$secondsMax.withValue(60) {
            try projection.positions(
                of: ShardSearch(channels: [.init(id: general, head: .max)], request: request, step: .positions))
        }
    }

    private func request(_ wanted: SearchWords?, without excluded: SearchWords? = nil) -> SearchRequest {
        var request = SearchRequest()
        if let wanted { request.terms.append(SearchTerm(words: wanted, isExcluded: false)) }
        if let excluded { request.terms.append(SearchTerm(words: excluded, isExcluded: true)) }
        return request
    }

    @Test func `a fruitless search stops at the start of a recent day, however old the shard is`() throws {
        let folder = try Folder()
        let shards = [try self.filled(folder, 1_000), try self.filled(folder, 10_000)]
        var unreacted = self.request(.word("the"))
        unreacted.filters.reactions = ["a"]
        let requests = [
            self.request(.phrase("the and")), self.request(.word("the"), without: .word("cat")),
            self.request(nil, without: .word("dog")), self.request(.prefix("conf"), without: .prefix("the")),
            self.request(.word("merger")), unreacted,
        ]
        for request in requests {
            for shard in shards {
                #expect(try self.find(request, in: shard, budget: nil) == FoundPositions([], isComplete: true))
                let found = try self.find(request, in: shard, budget: 2_000)
                let horizon = try #require(found.horizon, "\(request)")
                #expect(found.isComplete && found.positions.isEmpty && horizon >= Self.now - 19 * Self.day)
                #expect(horizon % Self.day == 0 || request == unreacted, "\(request)")
                #expect(try self.find(request, in: shard, budget: 2_000) == found)
            }
        }
    }

    @Test func `a full page, a rare word and a prefix of thousands of terms need no second budget`() throws {
        let folder = try Folder()
        let shard = try self.filled(folder, 10_000)
        var both = self.request(.word("conf9001"))
        both.terms.append(SearchTerm(words: .prefix("the"), isExcluded: false))
        for (request, count) in [(self.request(.word("the")), 20), (self.request(.prefix("conf")), 20), (both, 1)] {
            let found = try self.find(request, in: shard, budget: 5_000)
            #expect(found.horizon == nil && found.positions.count == count, "\(request)")
        }
    }

    @Test func `a prefix with more terms than it keeps in memory finds every message`() throws {
        let folder = try Folder()
        let projection = try folder.projection()
        var history = History()
        for number in 0..<180 {
            let text = (0..<150).map { "qx\(number * 150 + $0)" }.joined(separator: " ")
            history.post(text, at: Self.now + Int64(number * 7 % 180) * 1_000)
        }
        try history.write(to: projection)
        try projection.indexAll()
        var request = self.request(.prefix("qx"))
        request.limit = 200
        #expect(Set(try projection.found(request).map(\.message.id.seq)) == Set(1...180))
    }
}
