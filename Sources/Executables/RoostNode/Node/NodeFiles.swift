import ChatModel
import ClusterActors
import ClusterModel
import FileChunks
import FileStore
import Logging
import ObjectProtocol
import Persistence
import Replication
import Routing
import Synchronization
import WriteAheadLog

/// The bytes of files on a member: its disk, the way to others', and the work that keeps both right.
final class NodeFiles: Sendable {
    let chunks: FileChunks
    let store: FileStore
    let keeper: FileKeeper
    let bucket: ChunkBucket?
    private let work = Mutex<Task<Void, Never>?>(nil)

    /// Opens the disk and starts the node's `PersistenceActor`, so it must run before the first peer connects.
    init(
        dataDirectory: String, bucket: BucketSettings?, cluster: ClusterID, router: ShardRouter, host: ReplicationHost,
        system: ClusterActorSystem
    ) throws {
        let logger = Logger(label: "roost.files")
        let reserve = DiskReserve(dataDirectory: dataDirectory)
        do throws(ChunkError) {
            self.chunks = try FileChunks(
                directory: "\(dataDirectory)/files", chunkBytesMax: FileChunk.bytesMax, logger: logger,
                fault: { Self.fault(reserve) })
        } catch {
            throw NodeFailure("\(dataDirectory)/files: \(error)")
        }
        self.bucket = bucket.map { bucket in
            let client = BucketClient(
                address: bucket.address, credentials: bucket.credentials, transport: ObjectConnection(),
                now: { .wallClock })
            return ChunkBucket(client: client, cluster: cluster, isLeft: bucket.isLeft, logger: logger)
        }
        self.store = FileStore(
            chunks: self.chunks, bucket: self.bucket, catalogue: FilePlaces(router: router, host: host), system: system,
            logger: logger)
        var keeping = FileKeeperSettings()
        // `ClusterNode.keep` logs why a disk cannot be measured.
        keeping.isShortOfSpace = { (try? reserve.measure().isShort) ?? false }
        self.keeper = FileKeeper(store: self.store, settings: keeping, now: { .wallClock })
        PersistenceActor.host(on: system, disk: self.chunks, bucket: self.bucket, replicas: host, logger: logger)
    }

    private static func fault(_ reserve: DiskReserve) -> ChunkError? {
        #if DEBUG || ROOST_CHAOS
            if ChaosDisk.isFull { return .diskFull }
        #endif
        // If the disk cannot be measured, the write itself reports what is wrong.
        return (try? reserve.measure().refusesUploads) == true ? .diskFull : nil
    }

    /// Begins to compare, repair and check.
    func start() {
        self.work.withLock { work in
            guard work == nil else { return }
            work = Task {
                // What is wrong with it is in the log from the start. Chat does not wait for that.
                async let check: Void? = self.bucket?.check()
                await self.keeper.run()
                _ = await check
            }
        }
    }

    func stop() async {
        let work = self.work.withLock { $0 }
        work?.cancel()
        await work?.value
    }

    /// When nobody calls any more.
    func close() async { await self.chunks.close() }
}
