import ArgumentParser
import ClusterModel
import JSON
import RoostNode

/// How the subcommands of `roost backup` reach an archive.
struct ArchiveOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "The archive (default: the node's --backup-to, with its S3 credentials).",
            valueName: "dir|s3://bucket[/prefix]"))
    var from: String?
    @Option(
        help: ArgumentHelp(
            "The archive's key file, mode 0600 (default: the node's --backup-key-file).", valueName: "file"))
    var keyFile: String?
    @Option(
        help: ArgumentHelp(
            "The URL of the S3 service (default: the Amazon S3 endpoint of the region).", valueName: "url"))
    var s3Endpoint: String?
    @Option(help: ArgumentHelp("The S3 region used to sign requests (default: us-east-1).", valueName: "region"))
    var s3Region: String?
    @Option(
        help: ArgumentHelp(
            "Put the bucket name in the URL path instead of the host name (default: on with --s3-endpoint).",
            valueName: "on|off"))
    var s3PathStyle: String?
    @OptionGroup var ownService: ArchiveServiceOptions
    @OptionGroup var proxy: ProxyOptions
    @Option(
        help: ArgumentHelp(
            "A node's configuration file, for its archive, key, S3 settings, credentials, proxy and ca-file.",
            valueName: "file"))
    var config: String?

    var service: BucketSettings.Service {
        BucketSettings.Service(endpoint: self.s3Endpoint, region: self.s3Region, pathStyle: self.s3PathStyle)
    }

    func resolve(caFile: String?) throws -> ArchiveSource { try ArchiveSource(self, caFile: caFile) }
}

/// It is apart from `ArchiveOptions`, because `CtlOptions` has the same option.
struct TrustOption: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Certificate authorities, in PEM format, to trust in addition to the system's.", valueName: "file"))
    var caFile: String?
}

/// Which restore point a subcommand of `roost backup` uses.
struct PointOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Use the last point at or before this RFC 3339 time, where Z means UTC (default: the last point).",
            valueName: "time"))
    var at: String?
    @Option(
        help: ArgumentHelp(
            "The cluster's id or its start, if the archive holds several (default: the running one).", valueName: "id"))
    var cluster: String?

    func time() throws(UsageError) -> Timestamp? {
        guard let at else { return nil }
        let text = Self.normalized(at)
        if let time = CalendarTime(text) { return time.timestamp }
        guard CalendarTime(text + "Z") == nil else {
            throw UsageError("--at: '\(at)' has no time zone; add Z for UTC, or an offset such as +01:00")
        }
        throw UsageError("--at: '\(at)' is not an RFC 3339 time such as 2026-01-31T09:30:00Z")
    }

    /// Accepts what `date` prints: a space before the time, and an offset without a colon.
    private static func normalized(_ time: String) -> String {
        var text = Array(time)
        guard text.count >= 19 else { return time }
        if text[10] == " " { text[10] = "T" }
        if "+-".contains(text[text.count - 5]) { text.insert(":", at: text.count - 2) }
        return String(text)
    }

    /// A cluster id, or its start.
    func clusterPrefix() throws(UsageError) -> String? {
        guard let cluster else { return nil }
        guard (4...32).contains(cluster.utf8.count), cluster.allSatisfy(\.isHexDigit) else {
            throw UsageError(
                "--cluster: '\(cluster)' is not a cluster id or at least 4 digits of one; 'roost backup list' shows them"
            )
        }
        return cluster.lowercased()
    }
}
