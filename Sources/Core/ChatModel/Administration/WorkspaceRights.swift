import ClusterModel

/// The lowest role that may do something. Guests never may.
package enum RoleRight: UInt16, Sendable, Hashable, NamedCase, ByteCoded {
    case members = 1
    case moderators = 2
    case admins = 3

    package static var wireName: StaticStringName { "RoleRight" }

    package var name: String {
        switch self {
        case .members: "members"
        case .moderators: "moderators"
        case .admins: "admins"
        }
    }

    package func allows(_ role: Role) -> Bool {
        switch self {
        case .members: role >= .member
        case .moderators: role >= .moderator
        case .admins: role == .admin
        }
    }
}

/// Whether a non-administrator's new bot, Slack app or outgoing webhook waits for an administrator.
package enum IntegrationPolicy: UInt16, Sendable, Hashable, NamedCase, ByteCoded {
    case open = 1
    case approval = 2

    package static var wireName: StaticStringName { "IntegrationPolicy" }

    package var name: String {
        switch self {
        case .open: "open"
        case .approval: "approval"
        }
    }
}

/// The workspace's settings from data version 5 that a channel's shard applies. Every shard has a copy.
package struct ChannelPolicy: Sendable, Hashable {
    package var publicChannelRight = RoleRight.members
    package var privateChannelRight = RoleRight.members
    package var retentionDaysMin: UInt32?
    package var retentionDaysMax: UInt32?
    /// nil: without an end.
    package var deleteWindowSeconds: UInt32?

    package init() {}

    /// Whether someone with `role` may create a channel of this type, or change one to it.
    package func allows(_ role: Role, toCreate type: ChannelType) -> Bool {
        (type == .public ? self.publicChannelRight : self.privateChannelRight).allows(role)
    }

    /// The periods that may be set.
    package var retentionDays: ClosedRange<UInt32> {
        let most = self.retentionDaysMax ?? FormLimits.retentionDaysMax
        return min(self.retentionDaysMin ?? 1, most)...most
    }

    /// The nearest retention period within the bounds. nil means forever.
    package func bounded(retentionDays days: UInt32?) -> UInt32? {
        guard let days else { return self.retentionDaysMax }
        return min(max(days, self.retentionDays.lowerBound), self.retentionDays.upperBound)
    }
}

extension WorkspaceSettings {
    /// Whether a person with `role` may create an invite for the role `invited`.
    package func allows(_ role: Role, toInvite invited: Role) -> Bool {
        self.inviteRight.allows(role) && (role == .admin || invited <= .member)
    }

    /// The setting of retention that this change would put out of its range, if any.
    ///
    /// The bounds may move past the present `retention_days`. They then limit it like a channel's earlier period.
    package func retentionOutOfRange(
        after patch: WorkspacePatch, _ options: [WorkspaceOption]
    ) -> (field: String, range: ClosedRange<UInt32>)? {
        let new = self.setting(options).channelPolicy
        if let least = new.retentionDaysMin, let most = new.retentionDaysMax, least > most {
            return most == self.channelPolicy.retentionDaysMax
                ? ("retention_days_min", 1...most) : ("retention_days_max", least...FormLimits.retentionDaysMax)
        }
        guard case .set(let days) = patch.retentionDays, days != self.retentionDays, !new.retentionDays.contains(days)
        else { return nil }
        return ("retention_days", new.retentionDays)
    }
}

extension ChannelPolicy: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.publicChannelRight)
        writer.write(self.privateChannelRight)
        writer.write(number: self.retentionDaysMin)
        writer.write(number: self.retentionDaysMax)
        writer.write(number: self.deleteWindowSeconds)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.publicChannelRight = try reader.read()
        self.privateChannelRight = try reader.read()
        self.retentionDaysMin = try reader.readOptionalNumber32()
        self.retentionDaysMax = try reader.readOptionalNumber32()
        self.deleteWindowSeconds = try reader.readOptionalNumber32()
    }
}
