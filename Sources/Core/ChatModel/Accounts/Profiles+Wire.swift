import ClusterModel

// The binary forms of what Profiles.swift declares.

extension NotifyLevel: ByteCoded { package static var wireName: StaticStringName { "NotifyLevel" } }

extension PresenceStatus: ByteCoded { package static var wireName: StaticStringName { "PresenceStatus" } }

extension ProfilePatch: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.displayName)
        writer.write(self.email)
        writer.write(self.statusText)
        writer.write(self.statusUntil)
        writer.write(self.avatar)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            displayName: try reader.readOptionalText(max: WireLimits.name), email: try reader.read(),
            statusText: try reader.readOptionalText(max: WireLimits.name), statusUntil: try reader.read(),
            avatar: try reader.read())
    }
}

extension ProfileDetailsPatch: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.title)
        writer.write(self.timeZone)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(title: try reader.readOptionalText(max: WireLimits.name), timeZone: try reader.read())
    }
}

extension ProfileExtra: Wire {
    // The avatar's presence byte has further bits, so a profile without the newer fields keeps its released layout.
    private static let avatarBit: UInt8 = 1
    private static let detailsBit: UInt8 = 2
    private static let verifiedBit: UInt8 = 4

    package func encode(into writer: inout ByteWriter) {
        let hasDetails = !self.title.isEmpty || self.timeZone != nil
        writer.write(self.statusText)
        writer.write(self.statusUntil)
        let bits: UInt8 = (self.avatar == nil ? 0 : Self.avatarBit) | (hasDetails ? Self.detailsBit : 0)
        writer.write(self.isEmailVerified ? bits | Self.verifiedBit : bits)
        self.avatar?.encode(into: &writer)
        guard hasDetails else { return }
        writer.write(self.title)
        writer.write(self.timeZone)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            statusText: try reader.read(String.self, max: WireLimits.name), statusUntil: try reader.readOptional(),
            avatar: nil)
        let bits: UInt8 = try reader.read()
        guard bits <= Self.avatarBit | Self.detailsBit | Self.verifiedBit else { throw .invalid("profile") }
        self.isEmailVerified = bits & Self.verifiedBit != 0
        if bits & Self.avatarBit != 0 { self.avatar = try reader.read(FileID.self) }
        guard bits & Self.detailsBit != 0 else { return }
        self.title = try reader.read(String.self, max: WireLimits.name)
        self.timeZone = try reader.readOptionalText(max: WireLimits.name)
    }
}

extension ChannelOverride: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.level)
        writer.write(self.muted)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(channel: try reader.read(), level: try reader.readOptional(), muted: try reader.read())
    }
}

extension QuietHours: Wire {
    /// Set in the first minute where a zone follows: no day has so many.
    private static let zoneFlag: UInt16 = 0x8000

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.zone == nil ? self.fromMinute : self.fromMinute | Self.zoneFlag)
        writer.write(self.toMinute)
        writer.write(self.offsetMinutes)
        writer.write(self.days)
        if let zone = self.zone { writer.write(zone) }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        let from: UInt16 = try reader.read()
        self.init(
            fromMinute: from & ~Self.zoneFlag, toMinute: try reader.read(), offsetMinutes: try reader.read(),
            days: try reader.read(), zone: from & Self.zoneFlag == 0 ? nil : try reader.read())
    }
}

extension UserSettings: Wire {
    /// Set in the level's tag if the fields of data version 4 follow.
    private static let extendedFlag: UInt16 = 0x80
    /// Set there if preferences follow the language.
    private static let preferencesFlag: UInt16 = 0x40

    package func encode(into writer: inout ByteWriter) {
        let flags = (self.isExtended ? Self.extendedFlag : 0) | (self.hasPreferences ? Self.preferencesFlag : 0)
        writer.write(tag: self.level.rawValue | flags)
        writer.write(self.overrides)
        writer.write(self.quiet)
        writer.write(self.theme)
        writer.write(self.language)
        if self.hasPreferences { writer.write(self.preferences) }
        guard self.isExtended else { return }
        writer.write(keywords: self.keywords)
        writer.write(self.wantsPush)
        writer.write(self.wantsMail)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        let first = try reader.readTag()
        self.init(
            level: try NotifyLevel(tag: first & ~(Self.extendedFlag | Self.preferencesFlag)),
            overrides: try reader.readArray(bytesEach: 18), quiet: try reader.readOptional(),
            theme: try reader.read(String.self, max: WireLimits.name),
            language: try reader.read(String.self, max: WireLimits.name))
        if first & Self.preferencesFlag != 0 {
            self.preferences = try reader.read()
            guard self.hasPreferences else { throw .invalid("user settings") }
        }
        guard first & Self.extendedFlag != 0 else { return }
        self.keywords = try reader.readKeywords()
        self.wantsPush = try reader.read()
        self.wantsMail = try reader.read()
        guard self.isExtended else { throw .invalid("user settings") }
    }
}

extension SessionDetail: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.userAgent)
        writer.write(self.address)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            userAgent: try reader.read(String.self, max: WireLimits.name),
            address: try reader.read(String.self, max: WireLimits.name))
    }
}

extension SessionView: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.session)
        writer.write(self.detail)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(session: try reader.read(), detail: try reader.readOptional())
    }
}

extension PresenceChoice: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.status)
        writer.write(self.until)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(status: try reader.read(), until: try reader.readOptional())
    }
}

extension StoredAnswer: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.status)
        writer.write(self.body)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(status: try reader.read(), body: try reader.readBytes(max: WireLimits.text))
    }
}

extension Change: Wire where Value: Wire {
    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .keep: writer.write(tag: 0)
        case .set(let value):
            writer.write(tag: 1)
            writer.write(value)
        case .clear: writer.write(tag: 2)
        }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.readTag() {
        case 0: self = .keep
        case 1: self = .set(try reader.read())
        case 2: self = .clear
        case let raw: throw .unknownKind(UInt64(raw), of: "Change")
        }
    }
}
