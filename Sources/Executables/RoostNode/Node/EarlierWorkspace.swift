import BackupArchive
import BackupWriter
import ClusterModel
import Foundation
import ObjectProtocol
import Routing

/// What shows a node without an identity that there has been a workspace before.
package struct EarlierWorkspace: Sendable {
    private let settings: ServeSettings

    package init(settings: ServeSettings) { self.settings = settings }

    /// A node creates these only when it bootstraps or joins.
    private static let leftovers = ["runs", "wal", "shards", "files", "reserve", "setup-code"]

    private func path(_ name: String) -> String { "\(self.settings.dataDirectory)/\(name)" }

    /// A folder with an earlier node's messages. A new cluster would mix them with its own.
    package var orphanedData: String? {
        ["shards", "wal"].map(self.path).first { folder in
            // A folder that cannot be read stops the node when it opens the folder.
            ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? [])
                .contains { !["lock", "lost+found"].contains($0) }
        }
    }

    /// A file or folder that only an earlier workspace can have left.
    package var traceOnMachine: String? {
        if let marker = self.settings.workspaceMarker, access(marker, F_OK) == 0 { return marker }
        return Self.leftovers.map(self.path).first { path in
            // An empty folder may be a mount point that an operator has prepared.
            guard let names = try? FileManager.default.contentsOfDirectory(atPath: path) else {
                return access(path, F_OK) == 0
            }
            return names.contains { $0 != "lost+found" }
        }
    }

    /// Why the archive forbids a new workspace; nil if it does not, or if there is none.
    package func archiveObjection() async -> String? {
        guard let archive = self.settings.backup.settings?.archive else { return nil }
        if let folder = self.settings.backup.folder {
            let nearest = NearestDirectory(to: folder)
            // A new installation's writer creates the folder. On any other machine its volume may be unmounted.
            if !nearest.isExact, nearest.whyNotWritable == nil, self.traceOnMachine == nil { return nil }
        }
        do {
            let clusters = try await archive.clusters().map(\.id.description)
            guard !clusters.isEmpty else { return nil }
            return "the backup archive \(archive.store) holds a workspace (cluster \(clusters.joined(separator: ", ")))"
        } catch {
            return "the backup archive \(archive.store) cannot be read, and may hold a workspace: \(error)"
        }
    }

    /// Whether the bucket for files has a cluster's folder directly under its prefix.
    func hasFilesInBucket() async throws(BucketFailure) -> Bool {
        guard let bucket = self.settings.bucket else { return false }
        let client = BucketClient(
            address: bucket.address, credentials: bucket.credentials, transport: ObjectConnection(),
            now: { .wallClock })
        var start: String?
        // Other programs may use the bucket too. Each request skips the rest of one of their folders.
        for _ in 0..<100 {
            let page = try await client.list("", startingAfter: start)
            let keys = page.objects.map { $0.key.dropFirst(bucket.address.prefix.count) }
            if keys.contains(where: { ClusterID($0.prefix { $0 != "/" }) != nil }) { return true }
            guard page.next != nil, let last = keys.last else { break }
            // "0" is the character after "/".
            start = last.contains("/") ? last.prefix { $0 != "/" } + "0" : String(last)
        }
        return false
    }
}
