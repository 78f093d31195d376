import ClientProtocol
import Glibc
import RouteKit
import Synchronization
import Testing

struct PageTurnsTests {
    @Test(arguments: [(0, 2_000), (7, 215), (200, 32)])
    func `a loop takes as much of a burst as it can serve in time`(milliseconds: Int, taken: Int) throws {
        let worked = Atomic(0)
        let turns = PageTurns { .milliseconds(worked.load(ordering: .relaxed)) }
        for _ in 0..<50 {
            let pages = try (0..<4).map { _ in try turns.begin() }
            worked.add(4 * milliseconds, ordering: .relaxed)
            for page in pages { page.end() }
            // Work between pages is not theirs.
            worked.add(1_000, ordering: .relaxed)
        }
        let burst = (0..<2_000).compactMap { _ in try? turns.begin() }
        #expect(burst.count == taken)
        burst[0].end()
        _ = try turns.begin()
    }

    @Test func `pages that cannot get their turn in time are refused, and are not written`() async throws {
        let turns = PageTurns(timeout: .milliseconds(50))
        let written = Atomic(0)
        let refused = await withTaskGroup(of: Bool.self) { group in
            for _ in 0..<200 {
                group.addTask { @Sendable in
                    do {
                        _ = try await turns.write(isLarge: true) {
                            written.add(1, ordering: .relaxed)
                            usleep(60_000)
                            return .noContent
                        }
                        return false
                    } catch {
                        return (error as? Problem)?.code == ProblemCode.overloaded
                    }
                }
            }
            return await group.reduce(0) { $0 + ($1 ? 1 : 0) }
        }
        let total = refused + written.load(ordering: .relaxed)
        #expect(refused > 0)
        #expect(total == 200)
    }
}
