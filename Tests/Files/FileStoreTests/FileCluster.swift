import ChatModel
import ChatService
import ClusterActors
import ClusterModel
import FileChunks
import Foundation
import Logging
import Persistence
import Synchronization

@testable import FileStore

/// What all nodes of a test agree on: who keeps the one shard, and what its files name.
final class SharedCatalogue: Sendable {
    struct State {
        var keepers: [NodeID] = []
        var files: [KeptFile] = []
        /// What replicas have not applied yet.
        var newer: [KeptFile] = []
        /// Nodes without space.
        var full: Set<NodeID> = []
        /// Added to the clock of all.
        var laterMilliseconds: Int64 = 0
        /// Files that nodes have listed.
        var listed = 0
    }
    let state = Mutex(State())

    func name(_ chunks: [FileChunk], onlyAtLeader: Bool = false) {
        self.state.withLock { state in
            let id = FileID(high: 0, low: UInt64(state.files.count + state.newer.count + 1))
            if onlyAtLeader {
                state.newer.append(KeptFile(id: id, chunks: chunks))
            } else {
                state.files.append(KeptFile(id: id, chunks: chunks))
            }
        }
    }
}

/// One node's view of it.
private struct NodeCatalogue: FileCatalogue {
    let node: NodeID
    let shared: SharedCatalogue

    func shardsKept() async -> [ShardID: [NodeID]] {
        let keepers = await self.keepers(of: FileCluster.shard)
        return keepers.contains(self.node) ? [FileCluster.shard: keepers] : [:]
    }
    func keepers(of shard: ShardID) async -> [NodeID] { self.shared.state.withLock { $0.keepers } }
    func files(
        of shard: ShardID, after: FileID?, consistency: Consistency
    ) async throws(ServiceError) -> [KeptFile] {
        let files = self.shared.state.withLock { $0.files + (consistency == .linearizable ? $0.newer : []) }
        // Pages of two.
        let page = Array(files.filter { file in after.map { file.id > $0 } ?? true }.prefix(2))
        self.shared.state.withLock { $0.listed += page.count }
        return page
    }
}

/// Nodes with real disks and calls, in one process.
final class FileCluster: Sendable {
    struct Node: Sendable {
        let id: NodeID
        let directory: String
        let system: ClusterActorSystem
        let chunks: FileChunks
        let store: FileStore
        let keeper: FileKeeper
    }

    static let shard = ShardID(3)
    static let now = Timestamp(milliseconds: Int64(Date().timeIntervalSince1970 * 1_000))

    let nodes: [Node]
    let catalogue = SharedCatalogue()
    let network = LoopbackNetwork()

    static let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }

    /// - Parameter bucket: of the node with that number, from 1 on.
    init(
        _ count: Int, settings: FileStoreSettings = FileStoreSettings(),
        bucket: (Int) throws -> ChunkBucket? = { _ in nil }
    ) throws {
        var nodes: [Node] = []
        let logger = Self.logger
        let catalogue = self.catalogue
        for number in 1...count {
            let id = NodeID(high: 0, low: UInt64(number))
            let directory = FileManager.default.temporaryDirectory.appendingPathComponent("roost-files-\(UUID())").path
            let system = ClusterActorSystem(node: id, link: self.network.link(of: id), logger: logger)
            system.start()
            let chunks = try FileChunks(
                directory: directory, chunkBytesMax: FileChunk.bytesMax, reservedBytes: 0, logger: logger,
                fault: { catalogue.state.withLock { $0.full.contains(id) } ? .diskFull : nil })
            let bucket = try bucket(number)
            PersistenceActor.host(on: system, disk: chunks, bucket: bucket, replicas: nil, logger: logger)
            let store = FileStore(
                chunks: chunks, bucket: bucket, catalogue: NodeCatalogue(node: id, shared: catalogue),
                system: system,
                settings: settings, logger: logger)
            let keeper = FileKeeper(store: store) {
                Self.now.advanced(byMilliseconds: catalogue.state.withLock { $0.laterMilliseconds })
            }
            self.network.attach(system, as: id)
            nodes.append(
                Node(id: id, directory: directory, system: system, chunks: chunks, store: store, keeper: keeper))
        }
        self.nodes = nodes
        self.catalogue.state.withLock { $0.keepers = nodes.map(\.id) }
    }

    func end() async {
        for node in self.nodes {
            await node.system.shutdown()
            await node.chunks.close()
            try? FileManager.default.removeItem(atPath: node.directory)
        }
    }
}
