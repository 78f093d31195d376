import BackupArchive
import ClusterModel
import Foundation
import ObjectProtocol
import Routing

/// The value of `--backup-to` or `--from`.
package enum ArchiveLocation: Sendable, CustomStringConvertible {
    case folder(String)
    case bucket(BucketAddress, BucketCredentials)

    /// - Parameter option: its name without dashes, for errors.
    package init(_ text: String, option: String, _ source: SettingsSource, _ service: BucketSettings.Service) throws {
        guard !text.isEmpty else { throw UsageError("--\(option): the value is empty") }
        // A mistyped URL must not become a folder on the node's own disk.
        guard text.contains("://") || text.lowercased().hasPrefix("s3:") else {
            self = .folder(text)
            return
        }
        guard let address = try BucketSettings.address(text, source, service) else {
            throw UsageError("--\(option): '\(text)' is not a directory or s3://BUCKET[/PREFIX]")
        }
        self = .bucket(address, try BucketSettings.credentials(source))
    }

    package var store: any ArchiveStore {
        switch self {
        case .folder(let path): FolderStore(path: path)
        case .bucket(let address, let credentials): BucketStore(client: BucketClient(address, credentials))
        }
    }

    /// Differs between copies of an archive, unlike `description`.
    package var identity: String {
        switch self {
        case .folder(let path): URL(fileURLWithPath: path).resolvingSymlinksInPath().path
        case .bucket(let address, _): "\(address.endpoint) \(address)"
        }
    }

    package var description: String {
        switch self {
        case .folder(let path): path
        case .bucket(let address, _): address.description
        }
    }
}

extension BucketClient {
    package init(_ address: BucketAddress, _ credentials: BucketCredentials) {
        self.init(address: address, credentials: credentials, transport: ObjectConnection(), now: { .wallClock })
    }
}
