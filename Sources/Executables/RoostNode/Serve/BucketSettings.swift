import ClientProtocol
import Foundation
import ObjectProtocol

/// The bucket of `--files-store`, or the one that `--files-move-from` empties.
package struct BucketSettings: Sendable {
    package let address: BucketAddress
    package let credentials: BucketCredentials
    /// Whether files leave it for the disks.
    let isLeft: Bool

    /// The `--s3-*` options as given on the command line.
    package struct Service {
        let endpoint: String?
        let region: String?
        let pathStyle: String?

        package init(endpoint: String?, region: String?, pathStyle: String?) {
            self.endpoint = endpoint
            self.region = region
            self.pathStyle = pathStyle
        }
    }

    /// Where nothing else is said, from the variables that other tools read, too. No other place is asked for credentials.
    private static func common(_ names: String...) -> String? {
        names.lazy.compactMap { ProcessInfo.processInfo.environment[$0] }.first { !$0.isEmpty }
    }

    /// - Returns: nil where files are on the disks alone.
    static func resolve(_ source: SettingsSource, _ options: ServeOptions) throws -> BucketSettings? {
        let store = source[.filesStore, options.filesStore].flatMap { $0 == "disk" ? nil : $0 }
        let left = source[.filesMoveFrom, options.filesMoveFrom]
        guard store == nil || left == nil else {
            throw UsageError("--files-move-from: files can only move from a bucket to local disks; omit --files-store")
        }
        guard let text = store ?? left else { return nil }
        guard let address = try Self.address(text, source, Service(options)) else {
            let option = store == nil ? "files-move-from" : "files-store"
            throw UsageError("--\(option): '\(text)' is not \(store == nil ? "" : "disk or ")s3://BUCKET[/PREFIX]")
        }
        return BucketSettings(address: address, credentials: try Self.credentials(source), isLeft: store == nil)
    }

    /// - Returns: nil if `text` is not `s3://BUCKET[/PREFIX]`.
    package static func address(_ text: String, _ source: SettingsSource, _ service: Service) throws -> BucketAddress? {
        let endpoint = source[.s3Endpoint, service.endpoint] ?? Self.common("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
        let origin = endpoint.map { $0.hasSuffix("/") ? String($0.dropLast()) : $0 }
        if let origin, !WebAddress.isOrigin(origin) {
            throw UsageError("--s3-endpoint: '\(origin)' is not http(s)://HOST[:PORT]")
        }
        let region = source[.s3Region, service.region] ?? Self.common("AWS_REGION", "AWS_DEFAULT_REGION")
        guard region.map(Self.isRegion) ?? true else {
            throw UsageError("--s3-region: '\(region ?? "")' is not a valid region")
        }
        let isPathStyle = try source[.s3PathStyle, service.pathStyle].map {
            try ServeSettings.choice($0, "s3-path-style", ["on": true, "off": false], ServeSettings.truths)
        }
        return BucketAddress(text, endpoint: origin, region: region ?? "us-east-1", isPathStyle: isPathStyle)
    }

    private static func isRegion(_ text: String) -> Bool {
        1...64 ~= text.utf8.count && text.utf8.allSatisfy { $0 == 0x2D || Character(UnicodeScalar($0)).isASCIIWord }
    }

    /// Never from the command line, which every user of the machine can read.
    package static func credentials(_ source: SettingsSource) throws -> BucketCredentials {
        try source.refuseReadableFile(with: .s3SecretAccessKey)
        if let key = source[.s3AccessKeyID, nil], let secret = source[.s3SecretAccessKey, nil], !secret.isEmpty {
            return BucketCredentials(accessKey: key, secret: secret, sessionToken: source[.s3SessionToken, nil])
        }
        if let key = Self.common("AWS_ACCESS_KEY_ID"), let secret = Self.common("AWS_SECRET_ACCESS_KEY") {
            return BucketCredentials(accessKey: key, secret: secret, sessionToken: Self.common("AWS_SESSION_TOKEN"))
        }
        throw UsageError(
            """
            the S3 bucket requires \(SettingName.s3AccessKeyID.variable) and \
            \(SettingName.s3SecretAccessKey.variable) in the environment, or the matching keys in the --config file
            """)
    }

    /// For `roost config print`, without the credentials.
    var rows: [(String, String)] {
        [(self.isLeft ? "files-move-from" : "files-store", "\(self.address)")] + Self.serviceRows(of: self.address)
    }

    static func serviceRows(of address: BucketAddress) -> [(String, String)] {
        [
            ("s3-endpoint", address.endpoint), ("s3-region", address.region),
            ("s3-path-style", address.isPathStyle ? "on" : "off"),
        ]
    }
}

extension BucketSettings.Service {
    init(_ options: ServeOptions) {
        self.init(endpoint: options.s3Endpoint, region: options.s3Region, pathStyle: options.s3PathStyle)
    }
}

extension Character {
    fileprivate var isASCIIWord: Bool { self.isASCII && (self.isLetter || self.isNumber) }
}
