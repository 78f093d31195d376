import ClientProtocol
import Glibc
import RouteKit
import Synchronization
import Testing

struct PageTurnsTests {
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
