import ClusterModel

/// What a client on the node's machine needs of the node's settings. A fault in another setting does not matter.
package struct LocalNode: Sendable {
    package let listen: PeerAddress
    package let dataDirectory: String
    /// The first name of `--tls-domain`.
    package let domain: String?
    package let certificateFile: String?
    package let caFile: String?

    package var usesTLS: Bool { self.domain != nil || self.certificateFile != nil }

    /// Reads the settings that `roost doctor` reads.
    ///
    /// - Returns: nil if they leave the node at the default address, or there are none.
    /// - Throws: `UsageError` if they are unreadable or invalid.
    package static func find() throws -> LocalNode? {
        let source = try SettingsSource(config: nil, environment: try ServiceEnvironment.variables())
        let domain: String? = source[.tlsDomain, nil]?.split { $0 == "," || $0 == " " }.first?.lowercased()
        let (listen, certificate): (String?, String?) = (source[.listen, nil], source[.tlsCert, nil])
        guard listen != nil || domain != nil || certificate != nil else { return nil }
        return LocalNode(
            listen: try ServeSettings.clientAddress(listen, hasDomain: domain != nil),
            dataDirectory: source[.data, nil] ?? ServeSettings().dataDirectory, domain: domain,
            certificateFile: certificate, caFile: source[.caFile, nil])
    }
}
