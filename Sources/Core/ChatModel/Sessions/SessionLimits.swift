import ClusterModel

/// How long after its sign-in a session ends, however often it is refreshed. nil is no limit.
package struct SessionLimits: Hashable, Sendable {
    /// An administrator who sets the shortest age must still have time to undo it.
    package static let seconds: ClosedRange<UInt32> = 300...400 * 86_400
    package static let initial = SessionLimits(maxAgeSeconds: nil, providerMaxAgeSeconds: 14 * 86_400)

    /// For all sessions.
    package var maxAgeSeconds: UInt32?
    /// For those that came through OIDC or SAML.
    package var providerMaxAgeSeconds: UInt32?

    package init(maxAgeSeconds: UInt32?, providerMaxAgeSeconds: UInt32?) {
        self.maxAgeSeconds = maxAgeSeconds
        self.providerMaxAgeSeconds = providerMaxAgeSeconds
    }
}

extension SessionLimits: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(age: self.maxAgeSeconds)
        writer.write(age: self.providerMaxAgeSeconds)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(maxAgeSeconds: try reader.readAge(), providerMaxAgeSeconds: try reader.readAge())
    }
}

extension ByteWriter {
    /// 0 stands for no limit.
    mutating func write(age seconds: UInt32?) { self.write(seconds ?? 0) }
}

extension ByteReader {
    mutating func readAge() throws(WireError) -> UInt32? {
        let seconds = try self.read(UInt32.self)
        return seconds == 0 ? nil : seconds
    }
}
