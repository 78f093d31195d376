import BackupArchive
import BackupRestore
import Foundation
import ObjectProtocol
import RoostNode

extension ArchiveLocation {
    /// The disk space that the chunks of a cluster would take, from listings alone. It includes those of other points.
    func chunkBytes(of cluster: ClusterArchive, at point: RestorePoint, retry: OutageRetry) async throws -> UInt64 {
        try await point.shards.concurrentMap { shard in
            let folder = cluster.chunkFolder(of: shard.shard)
            switch self {
            case .folder(let root): return try Self.bytes(inFolder: "\(root)/\(folder)")
            case .bucket(let address, let credentials):
                return try await Self.bytes(under: folder, in: BucketClient(address, credentials), retry: retry)
            }
        }.reduce(0, +)
    }

    /// What cannot be listed counts as empty. This is an estimate, and reading the chunks reports the fault.
    private static func bytes(inFolder path: String) throws -> UInt64 {
        var bytes: UInt64 = 0
        guard access(path, F_OK) == 0, let entries = FileManager.default.enumerator(atPath: path) else { return 0 }
        while let name = entries.nextObject() as? String {
            try Task.checkCancellation()
            var status = stat()
            if stat(path + name, &status) == 0 { bytes += RestoreSpace.onDisk(UInt64(status.st_size)) }
        }
        return bytes
    }

    private static func bytes(under prefix: String, in client: BucketClient, retry: OutageRetry) async throws -> UInt64
    {
        var bytes: UInt64 = 0
        var token: String?
        repeat {
            let page = try await retry.run {
                try await client.list(prefix, after: token)
            } outage: {
                ($0 as? BucketFailure)?.outage(of: client.address)
            }
            bytes += page.objects.reduce(0) { $0 + RestoreSpace.onDisk(UInt64(clamping: $1.size)) }
            token = page.next
        } while token != nil
        return bytes
    }
}
