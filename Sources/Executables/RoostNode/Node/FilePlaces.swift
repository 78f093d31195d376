import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import FileStore
import NIOCore
import Placement
import Replication
import Routing
import Synchronization

/// The voters of a shard's group keep its files. Where this node has no replica, others tell who they are.
final class FilePlaces: FileCatalogue {
    private typealias Keepers = [ShardID: [NodeID]]
    private struct Report {
        let at: ContinuousClock.Instant
        let keepers: Task<Keepers, Never>
    }

    private let router: ShardRouter
    private let host: ReplicationHost
    private let report = Mutex<Report?>(nil)

    /// Who has left a group meanwhile hands over what it is sent, so the answer may be a little old.
    private static let reportAge: Duration = .seconds(10)

    init(router: ShardRouter, host: ReplicationHost) {
        self.router = router
        self.host = host
    }

    func shardsKept() async -> [ShardID: [NodeID]] {
        let host = self.host
        let kept: Keepers? = try? await host.loop.submit {
            var kept = Keepers()
            for shard in host.shardMap.shardsAndDirectory {
                if let voters = host.voters(of: shard), voters.contains(host.node) { kept[shard] = voters }
            }
            return kept
        }.get()
        return kept ?? [:]  // The loop has ended: the node stops.
    }

    func keepers(of shard: ShardID) async -> [NodeID] {
        let host = self.host
        guard host.shardMap.contains(shard) else { return [] }
        let voters: [NodeID]? = try? await host.loop.submit { host.voters(of: shard) ?? [] }.get()
        if let voters, !voters.isEmpty { return voters }
        return await self.reported()[shard] ?? []
    }

    func files(
        of shard: ShardID, after: FileID?, consistency: Consistency
    ) async throws(ServiceError) -> [KeptFile] {
        // Without a majority the read takes seconds and cannot be cancelled. A stopping node must not wait for it.
        let (results, sink) = AsyncStream.makeStream(of: Result<[KeptFile], ServiceError>.self)
        let query = ListKeptChunks(shard, after: after, limit: 200)
        Task { [router] in
            do throws(ServiceError) {
                sink.yield(.success(try await router.answer(query, consistency: consistency)))
            } catch {
                sink.yield(.failure(error))
            }
        }
        guard let result = await results.first(where: { _ in true }) else { throw .unavailable(retryAfterSeconds: 1) }
        return try result.get()
    }

    /// As the leaders say; as the ring wants it where none does.
    private func reported() async -> Keepers {
        let report = self.report.withLock { report in
            if let known = report, .now - known.at < Self.reportAge { return known }
            let made = Report(at: .now, keepers: Task { await self.ask() })
            report = made
            return made
        }
        return await report.keepers.value
    }

    private func ask() async -> Keepers {
        let ring = Ring(self.router.directory.registry, shardCount: self.host.shardMap.shardCount)
        let ideal = Keepers(
            uniqueKeysWithValues: self.host.shardMap.shardsAndDirectory.map { ($0, ring.replicas(of: $0)) })
        return ideal.merging(await self.router.votersOfLedShards()) { _, voters in voters }
    }
}
