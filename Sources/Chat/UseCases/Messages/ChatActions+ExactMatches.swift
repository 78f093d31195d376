import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

/// The newest messages that have a query as it was typed. Newer hits with parts of its words would bury them.
package struct ExactMatches: Sendable {
    package static let countMax: Int = 3

    package var hits: [(hit: SearchHit, marks: SearchMarks)] = []
}

extension ChatActions {
    /// The index knows no dashes, so a few pages of the phrase's hits are tested for them.
    private static let exactCandidates: (perPage: UInt32, pagesMax: Int) = (30, 4)

    /// - Parameter plan: the query's, before it got its aliases.
    /// - Returns: none if the first rows of `page` show them already.
    func exactMatches(
        of text: SearchText, above page: FoundMessages, _ plan: SearchPlan, _ start: SearchCursor, _ viewer: Principal,
        _ consistency: Consistency
    ) async throws -> ExactMatches {
        guard page.order == .newest, let exact = text.exactText(without: plan.usedWords) else { return ExactMatches() }
        let first = page.hits.prefix(ExactMatches.countMax)
        if exact.isPlain {
            let marks = SearchMarks([exact.term])
            let exactCount: Int = first.count { !marks.ranges(in: $0.message.content.text).isEmpty }
            let hasOthers: Bool = page.hits.count > first.count || page.next != nil
            guard hasOthers, exactCount < ExactMatches.countMax else { return ExactMatches() }
        }
        var plan = plan
        let limit = exact.isPlain ? UInt32(ExactMatches.countMax) : Self.exactCandidates.perPage
        plan.ask(for: exact.term, limit: limit)
        if self.hasFifthVersion { try await plan.addAliases() }
        guard let request = plan.request else { return ExactMatches() }
        var (matches, cursor) = (ExactMatches(), start)
        for _ in 0..<Self.exactCandidates.pagesMax {
            let found = try await self.messages(matching: request, plan, cursor, .budgeted, viewer, consistency)
            matches.hits = found.hits.filter {
                ([$0.message.content.text] + $0.files.map(\.excerpt)).contains(where: exact.hasSigns)
            }
            .prefix(ExactMatches.countMax).map { ($0, found.marks(for: $0.message)) }
            // A short page has spent its budget.
            guard matches.hits.isEmpty, found.hits.count == Int(limit), let next = found.next else { break }
            cursor = next
        }
        let isShown = Set(first.map(\.message.id)).isSuperset(of: matches.hits.map(\.hit.message.id))
        return isShown ? ExactMatches() : matches
    }
}
