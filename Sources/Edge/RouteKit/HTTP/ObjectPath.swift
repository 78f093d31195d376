/// Where the bytes of files are sent and fetched. The listener lets these routes decide whether they want a body.
package enum ObjectPath {
    package static let bucket = "files"
    private static let folder = "/s3/\(Self.bucket)/"
    package static let route = Self.folder + ":id"
    package static func contains(_ target: String) -> Bool { target.hasPrefix(Self.folder) }
}

/// A route wants the body of its request, so a client that sent `Expect: 100-continue` is told to go on.
package struct BodyWanted: Sendable {
    package init() {}
}
