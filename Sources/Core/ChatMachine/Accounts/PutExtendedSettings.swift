import ChatModel
import ClusterModel

/// Stores settings that use the fields of data version 4.
package struct PutExtendedSettings: UserCommand {
    package static let kind = CommandKind.putExtendedSettings
    package static var result: ResultCase<UserSettings> { .settings }
    package static var introducedIn: FeatureVersion { .fourth }

    package let user: UserID
    /// The hash of the settings that these were derived from. nil replaces any settings.
    package let replaced: UInt64?
    package let settings: UserSettings

    package init(_ user: UserID, _ settings: UserSettings, replacing old: UserSettings? = nil) {
        self.user = user
        self.replaced = old?.contentHash
        self.settings = settings
    }

    package var isWellFormed: Bool { self.settings.isWellFormed && !self.settings.hasPreferences }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.replaced != nil)
        if let replaced = self.replaced { writer.write(replaced) }
        writer.write(self.settings)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        let hasHash: Bool = try reader.read()
        self.replaced = hasHash ? try reader.read(UInt64.self) : nil
        self.settings = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> UserSettings {
        let current = try machine.settings(of: self.user)
        // A repeated command finds its own result.
        if let replaced = self.replaced, current.contentHash != replaced, !current.hasBytes(of: self.settings) {
            throw .conflict
        }
        return try machine.updateSettings(self.user, self.settings, &effects)
    }
}
