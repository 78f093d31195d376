import ChatModel
import ClusterModel

/// `PutExtendedSettings` for settings with preferences, which nodes before data version 5 cannot decode.
package struct PutSettingsWithPreferences: UserCommand {
    package static let kind = CommandKind.putSettingsWithPreferences
    package static var result: ResultCase<UserSettings> { .settings }
    package static var introducedIn: FeatureVersion { .fifth }

    private let put: PutExtendedSettings

    package init(_ user: UserID, _ settings: UserSettings, replacing old: UserSettings? = nil) {
        self.put = PutExtendedSettings(user, settings, replacing: old)
    }

    package var user: UserID { self.put.user }
    package var isWellFormed: Bool { self.put.settings.isWellFormed }

    package func encode(into writer: inout ByteWriter) { self.put.encode(into: &writer) }
    package init(from reader: inout ByteReader) throws(WireError) { self.put = try PutExtendedSettings(from: &reader) }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> UserSettings {
        try self.put.decide(on: &machine, &effects)
    }
}
