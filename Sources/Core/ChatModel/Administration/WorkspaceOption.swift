import ClusterModel

/// A workspace setting with a value. Options are logged, stored and sent as a tagged list, so a new setting changes no
/// layout.
package struct WorkspaceOption: Hashable, Sendable {
    package enum Value: Hashable, Sendable {
        case flag(Bool)
        case choice(Choice)
        case number(UInt32?)
        case channels([ChannelID])
        case file(FileID?)
        case text(String?)
    }

    /// One case of an enumeration.
    package struct Choice: Hashable, Sendable {
        let tag: UInt16
        package let name: String

        init(_ value: any NamedCase & ByteCoded) {
            self.tag = value.rawValue
            self.name = value.name
        }
    }

    package let setting: WorkspaceSetting
    package let value: Value

    package init(_ setting: WorkspaceSetting, _ value: Value) {
        self.setting = setting
        self.value = value
    }

    /// The option that sets a field, which must have a row in `WorkspaceSetting.all`.
    package static func set<Field>(_ path: WritableKeyPath<WorkspaceSettings, Field>, _ value: Field) -> Self {
        guard let setting = WorkspaceSetting.all.first(where: { $0.isStored(at: path) }) else {
            preconditionFailure("\(path) is not in the table of settings")
        }
        var settings = WorkspaceSettings.initial
        settings[keyPath: path] = value
        return Self(setting, setting.read(settings))
    }

    package var name: String { self.setting.name }

    /// The first data version whose nodes can read this value.
    package var introducedIn: FeatureVersion { self.setting.laterValues[self.value] ?? self.setting.introducedIn }

    /// The value as the audit log records it.
    package var text: String {
        switch self.value {
        case .flag(let isOn): "\(isOn)"
        case .choice(let choice): choice.name
        case .number(let number): number?.description ?? "none"
        case .channels(let channels): channels.map(\.description).joined(separator: " ")
        case .file(let file): file?.description ?? "none"
        case .text(let text): text ?? "none"
        }
    }

    package var isWellFormed: Bool {
        switch (self.setting.kind, self.value) {
        case (.flag, .flag), (.icon, .file): true
        case (.choice(_, let allowed), .choice(let choice)): allowed.contains(choice)
        case (.number(let range), .number(let number)): number.map(range.contains) ?? true
        case (.sessionAge, .number(let seconds)): seconds.map(SessionLimits.seconds.contains) ?? true
        case (.channels, .channels(let channels)):
            channels.count <= WorkspaceSetting.channelsMax && Set(channels).count == channels.count
        case (.meetingURL, .text(let url)): url?.fits(1...CallPolicy.meetingURLBytesMax) ?? true
        default: false
        }
    }
}

extension [WorkspaceOption] {
    /// The values that these options give to a field. A well-formed command has at most one.
    package func values<Field>(of path: WritableKeyPath<WorkspaceSettings, Field>) -> [Field] {
        self.filter { $0.setting.isStored(at: path) }.map { WorkspaceSettings.initial.setting([$0])[keyPath: path] }
    }
}

extension WorkspaceSettings {
    /// All options, in the order of the table.
    package var options: [WorkspaceOption] { WorkspaceSetting.all.map { WorkspaceOption($0, $0.read(self)) } }

    /// The options that differ from their defaults. It is empty before data version 4.
    package var changedOptions: [WorkspaceOption] {
        zip(self.options, Self.initial.options).filter { $0 != $1 }.map(\.0)
    }

    package func setting(_ options: [WorkspaceOption]) -> WorkspaceSettings {
        var settings = self
        for option in options { option.setting.write(&settings, option.value) }
        return settings
    }
}

extension WorkspaceOption: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(tag: self.setting.tag)
        switch self.value {
        case .flag(let isOn): writer.write(isOn)
        case .choice(let choice): writer.write(tag: choice.tag)
        case .number(let number):
            if case .sessionAge = self.setting.kind { writer.write(age: number) } else { writer.write(number: number) }
        case .channels(let channels): writer.write(channels)
        case .file(let file): writer.write(file)
        case .text(let text): writer.write(text)
        }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        let tag = try reader.readTag()
        guard let setting = WorkspaceSetting.all.first(where: { $0.tag == tag }) else {
            throw .unknownKind(UInt64(tag), of: "WorkspaceOption")
        }
        self.setting = setting
        switch setting.kind {
        case .flag: self.value = .flag(try reader.read(Bool.self))
        case .choice(let type, _): self.value = .choice(Choice(try type.init(from: &reader)))
        case .number: self.value = .number(try reader.readOptionalNumber32())
        case .sessionAge: self.value = .number(try reader.readAge())
        case .channels: self.value = .channels(try reader.readArray(bytesEach: 16))
        case .icon: self.value = .file(try reader.readOptional())
        case .meetingURL: self.value = .text(try reader.readOptionalText(max: CallPolicy.meetingURLBytesMax))
        }
    }
}

extension ByteReader {
    /// Reads the settings of data version 3, followed by the options.
    mutating func readWorkspaceWithOptions() throws(WireError) -> WorkspaceSettings {
        let settings: WorkspaceSettings = try self.read()
        return settings.setting(try self.readArray(bytesEach: 2))
    }
}
