import ClusterModel

/// Says which device has a push address. The directory keeps one for each address.
package struct PushClaim: Hashable, Sendable {
    /// A hash, because the address itself is a secret.
    package let address: Digest
    package let user: UserID
    package let device: DeviceID
    /// For a device from before data version 5: when it was last registered, as far as that is known.
    /// nil for a later registration, which wins over all of those.
    package let legacyTime: Timestamp?

    package init(_ address: Digest, user: UserID, device: DeviceID, legacyTime: Timestamp? = nil) {
        self.address = address
        self.user = user
        self.device = device
        self.legacyTime = legacyTime
    }

    package init(_ device: PushDevice, of user: UserID, legacyTime: Timestamp? = nil) {
        var target = Array(device.address.target.utf8)
        // An APNs token is hexadecimal, and apps write it in either case.
        if device.address.platform == .apns { target = target.map { (0x41...0x5A).contains($0) ? $0 | 0x20 : $0 } }
        self.init(
            DigestHash.digest(of: device.address.platform.tagBytes + target), user: user, device: device.id,
            legacyTime: legacyTime)
    }
}

extension PushClaim: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.address)
        writer.write(self.user)
        writer.write(self.device)
        writer.write(self.legacyTime)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            try reader.read(), user: try reader.read(), device: try reader.read(), legacyTime: try reader.readOptional()
        )
    }
}
