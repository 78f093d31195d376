import ClusterModel

/// What makes a repeated command recognisable: the same user and key within 24 h of log time.
package struct IdempotencyKey: Hashable, Sendable {
    package let user: UserID
    /// At most 128 bytes of UTF-8.
    package let key: String
    /// A hash of the request's meaning: the same key with another one is refused.
    package let fingerprint: UInt64

    package init(user: UserID, key: String, fingerprint: UInt64) {
        self.user = user
        self.key = key
        self.fingerprint = fingerprint
    }
}

extension IdempotencyKey: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.key)
        writer.write(self.fingerprint)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            user: try reader.read(), key: try reader.read(String.self, max: WireLimits.key),
            fingerprint: try reader.read())
    }
}

extension Principal {
    /// A key belongs to who asks: nobody's key can answer for another.
    package func mayUse(_ key: IdempotencyKey?) -> Bool {
        guard let key else { return true }
        return key.user == self.user && key.key.fits(1...FormLimits.idempotencyKeyBytesMax)
    }
}
