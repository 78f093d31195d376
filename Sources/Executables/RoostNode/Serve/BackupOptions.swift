import ArgumentParser
import BackupArchive
import BackupWriter
import Foundation
import ObjectProtocol
import PeerTransport

/// The backup options of `roost serve`.
struct BackupOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Back up the cluster continuously to this directory or bucket. See docs/admin/backup.md (default: no backup).",
            valueName: "dir|s3://bucket[/prefix]"))
    var backupTo: String?
    @Option(
        help: ArgumentHelp("The key that encrypts the backup, from 'roost key new', mode 0600.", valueName: "file"))
    var backupKeyFile: String?
    @Option(
        help: ArgumentHelp(
            "The time between restore points, limited to half of --backup-keep (default: 10s).", valueName: "duration"))
    var backupEvery: String?
    @Option(help: ArgumentHelp("How long to keep restore points (default: 7d).", valueName: "duration"))
    var backupKeep: String?
    @Option(
        help: ArgumentHelp(
            "Also keep the last restore point of so many days, in UTC (default: the last value that was set, or 0).",
            valueName: "count")
    )
    var backupKeepDaily: String?
    @Option(
        help: ArgumentHelp(
            "Also keep the last restore point of so many months, in UTC (default: the last value that was set, or 0).",
            valueName: "count"))
    var backupKeepMonthly: String?
    @OptionGroup var service: ArchiveServiceOptions
}

/// The checked backup options.
package struct BackupConfiguration: Sendable {
    private var target: (location: ArchiveLocation, keyFile: String, key: BackupKey)?
    private var every = TimeSpan(seconds: 10)
    private var keep = TimeSpan(seconds: 7 * 86_400)
    private var retention = LongRetention.Request()
    /// The archive's bucket at the service for files. Its settings are the defaults, and decide about the credentials.
    private var sharedService: BucketAddress?
    private var dataDirectory = ""
    private(set) var warnings: [String] = []

    init() {}

    init(_ source: SettingsSource, _ options: ServeOptions, dataDirectory: String, clusterKeyPath: String) throws {
        if let text = source[.backupEvery, options.backup.backupEvery] {
            self.every = try TimeSpan(text, option: "backup-every")
        }
        if let text = source[.backupKeep, options.backup.backupKeep] {
            self.keep = try TimeSpan(text, option: "backup-keep")
        }
        self.retention = LongRetention.Request(
            days: try Self.count(source, .backupKeepDaily, options.backup.backupKeepDaily, max: 3_660),
            months: try Self.count(source, .backupKeepMonthly, options.backup.backupKeepMonthly, max: 1_200))
        let keyFile = source[.backupKeyFile, options.backup.backupKeyFile]
        guard let text = source[.backupTo, options.backup.backupTo] else {
            if keyFile != nil { self.warnings = ["--backup-key-file has no effect without --backup-to"] }
            return
        }
        guard let keyFile else {
            throw UsageError("--backup-to requires --backup-key-file; create one with: roost key new --out backup.key")
        }
        let location = try ArchiveLocation(
            text, option: "backup-to", source, BucketSettings.Service(options), options.backup.service)
        if case .folder(let path) = location, Self.components(path).starts(with: Self.components(dataDirectory)) {
            throw UsageError("--backup-to: \(path) is inside the data directory, and would be lost with it")
        }
        let key: BackupKey
        do {
            key = try BackupKey.load(keyFile)
        } catch {
            throw UsageError("--backup-key-file: \(error)")
        }
        self.target = (location, keyFile, key)
        if case .bucket = location {
            self.sharedService = try BucketSettings.address(text, source, BucketSettings.Service(options))
        }
        self.dataDirectory = dataDirectory
        // A cluster key that cannot be read is generated or reported when the node starts.
        if let keys = try? ClusterKeys.load(clusterKeyPath) { try self.refuseKey(among: keys) }
    }

    func refuseKey(among keys: ClusterKeys) throws {
        guard let key = self.target?.key, keys.fingerprints.contains(key.fingerprint) else { return }
        throw UsageError("--backup-key-file must not be the cluster key; create another with 'roost key new'")
    }

    private static func count(_ source: SettingsSource, _ name: SettingName, _ given: String?, max: Int) throws -> Int?
    {
        guard let text = source[name, given] else { return nil }
        guard let count = Int(text), 0...max ~= count else {
            throw UsageError("--\(name.rawValue): '\(text)' is not a number from 0 to \(max)")
        }
        return count
    }

    private static func components(_ path: String) -> [String] {
        URL(fileURLWithPath: path).standardizedFileURL.pathComponents
    }

    /// nil unless the archive is in a folder.
    package var folder: String? {
        if case .folder(let path)? = self.target?.location { path } else { nil }
    }

    /// The archive's S3 service. nil unless the archive is in a bucket.
    package var origin: String? {
        if case .bucket(let address, _)? = self.target?.location { address.origin } else { nil }
    }

    /// The same on all nodes that write one archive with one key. nil without `--backup-to`.
    var identity: String? { self.target.map { "\($0.location.identity) with key \($0.key.fingerprint)" } }

    /// nil without `--backup-to`.
    package var settings: BackupSettings? {
        self.target.map {
            BackupSettings(
                archive: Archive(store: $0.location.store, key: $0.key), interval: self.every.duration,
                keep: self.keep.duration, retention: self.retention, dataDirectory: self.dataDirectory)
        }
    }

    /// For `roost config print`.
    ///
    /// - Parameter hasBucket: whether the settings for files print the `--s3-*` options already.
    func rows(hasBucket: Bool) -> [(String, String)] {
        let rows = [
            ("backup-to", self.target?.location.description ?? ""), ("backup-key-file", self.target?.keyFile ?? ""),
            ("backup-every", self.every.description), ("backup-keep", self.keep.description),
            ("backup-keep-daily", self.retention.days?.description ?? ""),
            ("backup-keep-monthly", self.retention.months?.description ?? ""),
        ]
        guard case .bucket(let address, _)? = self.target?.location, let sharedService else { return rows }
        return rows + (hasBucket ? [] : BucketSettings.serviceRows(of: sharedService))
            + (address == sharedService ? [] : BucketSettings.serviceRows(of: address))
    }
}
