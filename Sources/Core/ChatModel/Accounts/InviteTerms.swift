import ClusterModel

/// What an invite gives a new account besides its role. Since data version 5.
package struct InviteTerms: Hashable, Sendable {
    package static let channelsMax = 20

    package let invite: InviteID
    package let channels: [ChannelID]
    /// A guest's account ends this long after the sign-up.
    package let accountDays: UInt32?

    package init(of invite: InviteID, channels: [ChannelID] = [], accountDays: UInt32? = nil) {
        self.invite = invite
        self.channels = channels
        self.accountDays = accountDays
    }

    package var isEmpty: Bool { self.channels.isEmpty && self.accountDays == nil }

    package func isWellFormed(for role: Role) -> Bool {
        self.channels.count <= Self.channelsMax && Set(self.channels).count == self.channels.count
            && self.accountDays.map { role == .guest && AccountEnd.days.contains($0) } ?? true
    }
}

/// When the directory deactivates a guest. Since data version 5.
package struct AccountEnd: Hashable, Sendable {
    /// How far ahead it may be.
    package static let days: ClosedRange<UInt32> = 1...3_660

    package let user: UserID
    package let at: Timestamp

    package init(of user: UserID, at: Timestamp) {
        self.user = user
        self.at = at
    }
}

extension InviteTerms: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.invite)
        writer.write(self.channels)
        writer.write(number: self.accountDays)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            of: try reader.read(), channels: try reader.readArray(bytesEach: 16),
            accountDays: try reader.readOptionalNumber32())
    }
}

extension AccountEnd: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.at)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(of: try reader.read(), at: try reader.read())
    }
}
