import Projections

/// A scrub of a projection in memory, which has nothing to read but its rows.
final class NodeScrub: ProjectionScrub {
    private let digest: [UInt8]

    init(digest: [UInt8]) { self.digest = digest }

    func step(bytes: Int) -> [UInt8]? { self.digest }
}
