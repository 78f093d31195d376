import ChatModel
import ClusterModel

/// `UpdateSettings`, if the settings are still those that the new ones were made of.
package struct ChangeSettings: UserCommand {
    package static let kind = CommandKind.changeSettings
    package static var result: ResultCase<UserSettings> { .settings }
    package static var introducedIn: FeatureVersion { .third }

    package let user: UserID
    /// `UserSettings.contentHash` of the old ones.
    package let replaced: UInt64
    package let settings: UserSettings

    package init(_ user: UserID, _ settings: UserSettings, replacing old: UserSettings) {
        self.user = user
        self.replaced = old.contentHash
        self.settings = settings
    }

    package var isWellFormed: Bool { self.settings.isWellFormed && self.settings.isBasic }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.replaced)
        writer.write(self.settings)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.replaced = try reader.read()
        self.settings = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> UserSettings {
        let now = try machine.settings(of: self.user)
        // A repetition finds what it wanted.
        guard now.contentHash == self.replaced || now.hasBytes(of: self.settings) else { throw .conflict }
        return try machine.updateSettings(self.user, self.settings, &effects)
    }
}

extension UserSettings {
    var contentHash: UInt64 {
        var hash = ContentHash(0)
        hash.feed(self.encoded)
        return hash.value
    }
}
