import ClusterModel

/// One row of the table of workspace settings, `WorkspaceSetting.all`.
///
/// The binary encoding, the audit log, the JSON reader and writer and the OpenAPI schemas all follow from the row.
package final class WorkspaceSetting: Sendable {
    package typealias Path<Field> = any WritableKeyPath<WorkspaceSettings, Field> & Sendable

    /// The values that a setting takes.
    package enum Kind: Sendable {
        case flag
        case choice(of: any (NamedCase & ByteCoded).Type, allowed: [WorkspaceOption.Choice])
        /// A number or none.
        case number(ClosedRange<UInt32>)
        /// Like `number`, but none is encoded as 0.
        case sessionAge
        case channels
        case icon
        case meetingURL
    }

    package static let channelsMax = 20

    /// Identifies the setting in the binary encoding.
    package let tag: UInt16
    /// The field's name in the API and in the audit log.
    package let name: String
    package let kind: Kind
    /// The first data version whose nodes can read the setting.
    let introducedIn: FeatureVersion
    /// The choices that were added in a later data version than the setting.
    let laterValues: [WorkspaceOption.Value: FeatureVersion]
    private let path: any PartialKeyPath<WorkspaceSettings> & Sendable
    package let read: @Sendable (WorkspaceSettings) -> WorkspaceOption.Value
    let write: @Sendable (inout WorkspaceSettings, WorkspaceOption.Value) -> Void

    private init<Field>(
        _ tag: UInt16, _ name: String, _ version: FeatureVersion, _ path: Path<Field>, _ kind: Kind,
        later: [WorkspaceOption.Value: FeatureVersion] = [:],
        wrap: @escaping @Sendable (Field) -> WorkspaceOption.Value,
        unwrap: @escaping @Sendable (WorkspaceOption.Value, inout Field) -> Void
    ) {
        self.tag = tag
        self.name = name
        self.kind = kind
        self.introducedIn = version
        self.laterValues = later
        self.path = path
        self.read = { wrap($0[keyPath: path]) }
        self.write = { unwrap($1, &$0[keyPath: path]) }
    }

    func isStored(at path: AnyKeyPath) -> Bool { self.path as AnyKeyPath == path }
}

extension WorkspaceSetting: Hashable {
    package static func == (left: WorkspaceSetting, right: WorkspaceSetting) -> Bool { left.tag == right.tag }
    package func hash(into hasher: inout Hasher) { hasher.combine(self.tag) }
}

// One constructor for each kind. It ties the kind to the type of the field.

extension WorkspaceSetting {
    static func flag(_ tag: UInt16, _ name: String, _ version: FeatureVersion, _ path: Path<Bool>) -> Self {
        Self(tag, name, version, path, .flag, wrap: { .flag($0) }, unwrap: { if case .flag(let new) = $0 { $1 = new } })
    }

    static func choice<Field: NamedCase & ByteCoded & Hashable>(
        _ tag: UInt16, _ name: String, _ version: FeatureVersion, _ path: Path<Field>,
        among allowed: [Field] = Array(Field.allCases), later: [Field: FeatureVersion] = [:]
    ) -> Self {
        Self(
            tag, name, version, path, .choice(of: Field.self, allowed: allowed.map { .init($0) }),
            later: Dictionary(uniqueKeysWithValues: later.map { (.choice(.init($0.key)), $0.value) }),
            wrap: { .choice(.init($0)) },
            unwrap: { if case .choice(let choice) = $0, let new = Field(rawValue: choice.tag) { $1 = new } })
    }

    static func number(
        _ tag: UInt16, _ name: String, _ version: FeatureVersion, _ path: Path<UInt32?>, in range: ClosedRange<UInt32>
    ) -> Self {
        Self(
            tag, name, version, path, .number(range), wrap: { .number($0) },
            unwrap: { if case .number(let new) = $0 { $1 = new } })
    }

    static func sessionAge(_ tag: UInt16, _ name: String, _ version: FeatureVersion, _ path: Path<UInt32?>) -> Self {
        Self(
            tag, name, version, path, .sessionAge, wrap: { .number($0) },
            unwrap: { if case .number(let new) = $0 { $1 = new } })
    }

    static func channels(_ tag: UInt16, _ name: String, _ version: FeatureVersion, _ path: Path<[ChannelID]>) -> Self {
        Self(
            tag, name, version, path, .channels, wrap: { .channels($0) },
            unwrap: { if case .channels(let new) = $0 { $1 = new } })
    }

    static func icon(_ tag: UInt16, _ name: String, _ version: FeatureVersion, _ path: Path<FileID?>) -> Self {
        Self(tag, name, version, path, .icon, wrap: { .file($0) }, unwrap: { if case .file(let new) = $0 { $1 = new } })
    }

    static func meetingURL(_ tag: UInt16, _ name: String, _ version: FeatureVersion, _ path: Path<String?>) -> Self {
        Self(
            tag, name, version, path, .meetingURL, wrap: { .text($0) },
            unwrap: { if case .text(let new) = $0 { $1 = new } })
    }
}
