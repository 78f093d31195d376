import ChatModel
import ClusterModel

/// Replaces all of them.
package struct UpdateSettings: UserCommand {
    package static let kind = CommandKind.updateSettings
    package static var result: ResultCase<UserSettings> { .settings }

    package let user: UserID
    package let settings: UserSettings

    package init(_ user: UserID, _ settings: UserSettings) {
        self.user = user
        self.settings = settings
    }

    /// Nodes of the first version can not read a zone.
    package var isWellFormed: Bool {
        self.settings.isWellFormed && self.settings.quiet?.zone == nil && self.settings.isBasic
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.settings)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.settings = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> UserSettings {
        try machine.updateSettings(self.user, self.settings, &effects)
    }
}
