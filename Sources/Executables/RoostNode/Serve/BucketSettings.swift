import ClientProtocol
import Foundation
import ObjectProtocol

/// The bucket of `--files-store`, or the one that `--files-move-from` empties.
package struct BucketSettings: Sendable {
    package let address: BucketAddress
    package let credentials: any BucketCredentialSource
    /// Whether files leave it for the disks.
    let isLeft: Bool

    /// The `--s3-*` or `--backup-s3-*` options as given on the command line.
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

    /// Where nothing else is said, from the variables that other tools read, too.
    static func common(_ names: String...) -> String? {
        names.lazy.compactMap { ProcessInfo.processInfo.environment[$0] }.first { !$0.isEmpty }
    }

    /// - Returns: nil where files are on the disks alone.
    static func resolve(_ source: SettingsSource, _ options: ServeOptions) throws -> BucketSettings? {
        let store = source[.filesStore, options.files.filesStore].flatMap { $0 == "disk" ? nil : $0 }
        let left = source[.filesMoveFrom, options.files.filesMoveFrom]
        guard store == nil || left == nil else {
            throw UsageError("--files-move-from: files can only move from a bucket to local disks; omit --files-store")
        }
        guard let text = store ?? left else { return nil }
        guard let address = try Self.address(text, source, Service(options)) else {
            let option = store == nil ? "files-move-from" : "files-store"
            throw UsageError("--\(option): '\(text)' is not \(store == nil ? "" : "disk or ")s3://BUCKET[/PREFIX]")
        }
        let credentials = try Self.credentials(source, store: address.endpoint, region: address.region)
        return BucketSettings(address: address, credentials: credentials, isLeft: store == nil)
    }

    /// - Returns: nil if `text` is not `s3://BUCKET[/PREFIX]`.
    package static func address(_ text: String, _ source: SettingsSource, _ service: Service) throws -> BucketAddress? {
        let service = try Self.checked(service, source)
        return BucketAddress(
            text, endpoint: service.endpoint, region: service.region ?? Self.regionDefault,
            isPathStyle: service.isPathStyle)
    }

    /// The bucket of an archive. What the `--backup-s3-*` options leave out is taken from the settings for files.
    ///
    /// - Returns: nil if `text` is not `s3://BUCKET[/PREFIX]`.
    static func archive(
        _ text: String, _ source: SettingsSource, files: Service, own: Service
    ) throws -> (BucketAddress, any BucketCredentialSource)? {
        let files = try Self.checked(files, source)
        let own = try Checked(
            endpoint: source[.backupS3Endpoint, own.endpoint], region: source[.backupS3Region, own.region],
            pathStyle: source[.backupS3PathStyle, own.pathStyle], prefix: "backup-s3-")
        let region = files.region ?? Self.regionDefault
        guard
            var address = BucketAddress(
                text, endpoint: own.endpoint ?? files.endpoint, region: own.region ?? region,
                isPathStyle: own.isPathStyle ?? files.isPathStyle)
        else { return nil }
        if own.endpoint != nil || own.region != nil || own.isPathStyle != nil { address.optionPrefix = "--backup-s3-" }
        if let credentials = try Self.backupCredentials(source) { return (address, credentials) }
        let amazon = BucketAddress.amazonEndpoint(of: "s3", region: region)
        let shared = files.endpoint ?? amazon
        // Amazon's regions are one service, with the same credentials. Those in China have another operator.
        let isOtherRegion =
            shared == amazon && address.endpoint == BucketAddress.amazonEndpoint(of: "s3", region: address.region)
            && region.hasPrefix("cn-") == address.region.hasPrefix("cn-")
        guard isOtherRegion || address.endpoint.lowercased() == shared.lowercased() else {
            throw UsageError(
                """
                --backup-s3-endpoint requires \(Self.backupVariables), because the credentials for files are used only \
                at \(shared)
                """)
        }
        return (address, try Self.credentials(source, store: shared, region: region))
    }

    private static let regionDefault = "us-east-1"

    /// The values of a `Service`; nil for those that are not set.
    private struct Checked {
        let endpoint: String?
        let region: String?
        let isPathStyle: Bool?

        /// - Parameter prefix: of the options' names, for errors.
        init(endpoint: String?, region: String?, pathStyle: String?, prefix: String) throws {
            self.endpoint = try BucketSettings.origin(endpoint, "--\(prefix)endpoint")
            guard region.map(BucketSettings.isRegion) ?? true else {
                throw UsageError("--\(prefix)region: '\(region ?? "")' is not a valid region")
            }
            self.region = region
            self.isPathStyle = try pathStyle.map {
                try ServeSettings.choice($0, "\(prefix)path-style", ["on": true, "off": false], ServeSettings.truths)
            }
        }
    }

    private static func checked(_ service: Service, _ source: SettingsSource) throws -> Checked {
        try Checked(
            endpoint: source[.s3Endpoint, service.endpoint] ?? Self.common("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"),
            region: source[.s3Region, service.region] ?? Self.common("AWS_REGION", "AWS_DEFAULT_REGION"),
            pathStyle: source[.s3PathStyle, service.pathStyle], prefix: "s3-")
    }

    /// - Parameter name: of the option or variable, for the error.
    static func origin(_ endpoint: String?, _ name: String) throws -> String? {
        let origin = endpoint.map { $0.hasSuffix("/") ? String($0.dropLast()) : $0 }
        if let origin, !WebAddress.isOrigin(origin) {
            throw UsageError("\(name): '\(origin)' is not http(s)://HOST[:PORT]")
        }
        return origin
    }

    static func isRegion(_ text: String) -> Bool {
        1...64 ~= text.utf8.count && text.utf8.allSatisfy { $0 == 0x2D || Character(UnicodeScalar($0)).isASCIIWord }
    }

    /// For `roost config print`, without the credentials.
    var rows: [(String, String)] {
        [(self.isLeft ? "files-move-from" : "files-store", "\(self.address)")] + Self.serviceRows(of: self.address)
    }

    static func serviceRows(of address: BucketAddress) -> [(String, String)] {
        let prefix = address.optionPrefix.dropFirst(2)
        return [
            ("\(prefix)endpoint", address.endpoint), ("\(prefix)region", address.region),
            ("\(prefix)path-style", address.isPathStyle ? "on" : "off"),
        ]
    }
}

extension BucketSettings.Service {
    init(_ options: ServeOptions) {
        self.init(
            endpoint: options.files.s3Endpoint, region: options.files.s3Region, pathStyle: options.files.s3PathStyle)
    }
}

extension Character {
    fileprivate var isASCIIWord: Bool { self.isASCII && (self.isLetter || self.isNumber) }
}
