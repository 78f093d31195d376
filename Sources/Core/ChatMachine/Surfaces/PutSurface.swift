import ChatModel
import ClusterModel

/// Stores, replaces or removes what a bot shows to a user.
package struct PutSurface: UserCommand {
    package static let kind = CommandKind.putSurface
    package static var introducedIn: FeatureVersion { .fourth }

    package let user: UserID
    package let surface: Surface
    /// 0 removes the surface.
    package let lifeSeconds: UInt32
    /// The revision that must be stored now, or 0 if none may be. nil skips the check.
    package let replacing: UInt64?

    package init(_ user: UserID, _ surface: Surface, lifeSeconds: UInt32, replacing: UInt64?) {
        self.user = user
        self.surface = surface
        self.lifeSeconds = lifeSeconds
        self.replacing = replacing
    }

    package var isWellFormed: Bool {
        self.surface.revision != 0 && self.surface.json.count <= self.surface.key.kind.bytesMax
            && self.lifeSeconds <= Surface.lifeSecondsMax
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.surface)
        writer.write(self.lifeSeconds)
        writer.write(self.replacing != nil)
        if let replacing { writer.write(replacing) }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.surface = try reader.read()
        self.lifeSeconds = try reader.read()
        self.replacing = try reader.read(Bool.self) ? try reader.read(UInt64.self) : nil
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.putSurface(self, &effects)
    }
}
