import BackupArchive
import ClusterModel
import Foundation
import Membership
import RoostNode

/// The archive that a subcommand of `roost backup` reads. What its options leave out comes from this machine's node.
///
/// Nothing that a command writes to has such a default, so a rehearsal cannot touch the live data or bucket.
struct ArchiveSource: Sendable {
    let settings: SettingsSource
    private let options: ArchiveOptions
    private let location: String
    private let keyFile: String
    private let caFile: String?

    init(_ options: ArchiveOptions, caFile: String?) throws {
        let own = try SettingsSource(config: options.config)
        let lacksArchive = own[.backupTo, options.from] == nil
        let needsNode = options.config == nil && (lacksArchive || own[.backupKeyFile, options.keyFile] == nil)
        let variables = needsNode ? try ServiceEnvironment.variables() : [:]
        let node = needsNode ? try SettingsSource(config: nil, environment: variables) : own
        guard let location = node[.backupTo, options.from] else {
            throw UsageError("--from is required, because this machine has no node with ROOST_BACKUP_TO")
        }
        guard let keyFile = node[.backupKeyFile, options.keyFile] else {
            throw UsageError("--key-file is required, because this machine has no node with ROOST_BACKUP_KEY_FILE")
        }
        // The node's credentials are only for its own archive.
        self.settings = lacksArchive ? node : own
        for (name, value) in variables where lacksArchive && name.hasPrefix("AWS_") { setenv(name, value, 0) }
        (self.options, self.location, self.keyFile, self.caFile) = (options, location, keyFile, caFile)
    }

    /// The cluster of this machine's node. It is only a default, so an unreadable identity counts as none.
    var nodeCluster: ClusterID? {
        self.settings[.data, nil].flatMap { try? IdentityFile(dataDirectory: $0).load()?.cluster }
    }

    /// A network share may refuse root, and the node must be able to read what a restore writes.
    func becomeNodeUser() throws {
        guard self.options.from == nil, self.options.keyFile == nil, let data = self.settings[.data, nil] else {
            return
        }
        try ServiceEnvironment.becomeOwner(of: data)
    }

    /// Call it before the first connection, because it sets the certificate authorities and the proxy.
    ///
    /// Throws `UsageError`, or `ArchiveError` for the key file.
    func open() throws -> (archive: Archive, location: ArchiveLocation) {
        let location = try ArchiveLocation(
            self.location, option: "from", self.settings, self.options.service, self.options.ownService)
        if let path = self.settings[.caFile, self.caFile] { OutgoingTLS.add(try OutgoingTLS.read(path)) }
        try self.options.proxy.apply(self.settings)
        return (Archive(store: location.store, key: try BackupKey.load(self.keyFile)), location)
    }
}
