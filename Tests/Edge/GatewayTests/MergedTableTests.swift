import ChatModel
import ClusterModel
import Testing
import UseCases

@testable import ChatMachine

@Suite struct MergedTableTests {
    /// The shards of a workspace, and the work that reading its table of people has cost them.
    private final class Workspace {
        private static let filter = PeopleFilter(
            text: "", statuses: PersonStatus.allCases, roles: Role.allCases, order: .name, activeSince: .zero)
        private static let admin = Principal(
            user: UserID(high: 1, low: 0), role: .admin, session: SessionID(high: 3, low: 0))

        private var machines = (1...32).map { ShardMachine(shard: ShardID($0)) }
        var unavailable: Set<ShardID> = []
        private(set) var accountsReadByRound: [Int] = []
        private(set) var rowsSent = 0

        /// The names are in the order of the numbers. By default a hash spreads them, as it does in a cluster.
        init(people: UInt64, shardOf: (UInt64) -> UInt64 = { ($0 &* 0x9E37_79B9_7F4A_7C15) >> 59 }) {
            for number in 0..<people {
                let record = UserRecord(
                    id: UserID(high: 1, low: number), username: "\(1_000_000 + number)", displayName: "", email: nil,
                    role: .member, passwordHash: "", createdAt: .zero)
                self.machines[Int(shardOf(number))].users[record.id] = UserEntry(record: record)
            }
        }

        func table(limit: UInt32, isDescending: Bool = false, after: TablePosition? = nil) async throws
            -> MergedTable<PersonRow>
        {
            let range = TableRange(isDescending: isDescending, after: after, limit: limit)
            return try await MergedTable(range, of: self.machines.map(\.shard)) { shards, range in
                let asked = self.machines.filter { shards.contains($0.shard) && !self.unavailable.contains($0.shard) }
                self.accountsReadByRound.append(asked.reduce(0) { $0 + $1.users.count })
                var pages: [ShardID: TablePage<PersonRow>] = [:]
                for machine in asked {
                    let query = ListPeopleTable(machine.shard, Self.filter, range, viewer: Self.admin)
                    guard case .answer(let page) = try query.answer(from: machine) else { throw Refusal.invalid }
                    self.rowsSent += page.rows.count
                    pages[machine.shard] = page
                }
                return pages
            }
        }
    }

    @Test func `a page of 100,000 people reads each account once, in small rounds, and sends few rows`() async throws {
        let (small, large) = (Workspace(people: 10_000), Workspace(people: 100_000))
        _ = try await small.table(limit: 1000)
        let page = try await large.table(limit: 1000).page
        #expect(page.rows.map(\.user.id.low) == Array(0..<1000))
        #expect(page.count(PersonStatus.allCases, Role.allCases) == 100_000)
        #expect(large.accountsReadByRound.reduce(0, +) == 100_000)
        #expect(large.accountsReadByRound.allSatisfy { $0 < 100_000 / 15 })
        #expect(large.rowsSent == small.rowsSent && large.rowsSent < 2500)
    }

    @Test(arguments: [false, true]) func `a shard with more than its share of a page loses no row`(isDescending: Bool)
        async throws
    {
        let workspace = Workspace(people: 620) { $0 < 120 ? 0 : $0 >= 500 ? 1 : $0 % 32 }
        var numbers: [UInt64] = []
        var after: TablePosition?
        for _ in 0..<13 {
            let page = try await workspace.table(limit: 50, isDescending: isDescending, after: after).page
            #expect(page.count(PersonStatus.allCases, Role.allCases) == 620)
            numbers += page.rows.map(\.user.id.low)
            after = page.next
        }
        #expect((isDescending ? numbers.reversed() : numbers) == Array(0..<620))
        #expect(after == nil)
    }

    @Test func `a table says that a shard's rows are missing`() async throws {
        let workspace = Workspace(people: 64) { $0 % 32 }
        #expect(try await workspace.table(limit: 100).isComplete)
        workspace.unavailable = [ShardID(7)]
        let table = try await workspace.table(limit: 100)
        #expect(!table.isComplete && table.page.rows.count == 62)
    }
}
