import ClusterModel
import Placement

/// The value of `--shards`.
package enum ShardList: Codable, Sendable, Equatable {
    case all
    case some([UInt16])

    /// `all`, or numbers and ranges: `0,3,17-20`.
    package init?(_ text: String) {
        if text == "all" {
            self = .all
            return
        }
        var shards: Set<UInt16> = []
        for part in text.split(separator: ",", omittingEmptySubsequences: false) {
            let ends = part.split(separator: "-", omittingEmptySubsequences: false).map { UInt16($0) }
            guard (1...2).contains(ends.count), let first = ends[0], let last = ends[ends.count - 1], first <= last
            else { return nil }
            shards.formUnion(first...last)
        }
        self = .some(shards.sorted())
    }

    func members(of map: ShardMap) -> [ShardID] {
        switch self {
        case .all: map.shardsAndDirectory
        case .some(let shards): shards.map { ShardID($0) }.filter(map.contains)
        }
    }
}

extension Sequence<ShardID> {
    /// As `--shards` takes them.
    var commaSeparated: String { self.sorted().map(\.description).joined(separator: ",") }
}
