import ClusterActors
import ClusterModel
import Persistence
import Synchronization

/// Where the other nodes write chunks, as they last said. While a cluster moves its files, some write to disks and some to
/// the bucket.
final class ChunkPlaces: Sendable {
    private struct Place {
        var answer: FilePlace?
        var asksNext = ContinuousClock.now
    }

    private let system: ClusterActorSystem
    let own: FilePlace
    private let places = Mutex<[NodeID: Place]>([:])

    private static let age: Duration = .seconds(10)

    init(system: ClusterActorSystem, own: FilePlace) {
        self.system = system
        self.own = own
    }

    /// Whether what this node writes is there for `node`, too. Does not wait: a node that was not asked yet gets a copy that
    /// it may not need.
    func isShared(with node: NodeID) -> Bool {
        let (answer, isOld) = self.places.withLock { places in
            let place = places[node] ?? Place()
            let isOld = place.asksNext <= .now
            places[node] = Place(answer: place.answer, asksNext: isOld ? .now + Self.age : place.asksNext)
            return (place.answer, isOld)
        }
        if isOld { Task { await self.ask(node) } }
        return answer == self.own
    }

    /// - Returns: nil when the node does not say.
    @discardableResult func ask(_ node: NodeID) async -> FilePlace? {
        let answer: FilePlace?
        do {
            let actor = try PersistenceActor.of(node, in: self.system)
            answer = try await CallOptions.$timeout.withValue(.seconds(2)) { try await actor.chunkPlace() }
        } catch CallError.unknownTarget {
            answer = .disk  // An older version knows no other place.
        } catch {
            return nil
        }
        self.places.withLock { $0[node] = Place(answer: answer, asksNext: .now + Self.age) }
        return answer
    }
}
