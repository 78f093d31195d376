import ChatModel
import ClusterModel

/// Renames a group, or adds and removes members.
package struct ChangeUserGroup: DirectoryCommand {
    package static let kind = CommandKind.changeUserGroup
    package static var introducedIn: FeatureVersion { .fourth }

    package let group: UserGroupID
    package let patch: UserGroupPatch
    package let actor: Principal

    package init(_ group: UserGroupID, _ patch: UserGroupPatch, by actor: Principal) {
        self.group = group
        self.patch = patch
        self.actor = actor
    }

    package var isWellFormed: Bool { self.patch.isWellFormed }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.group)
        writer.write(self.patch)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.group = try reader.read()
        self.patch = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.changeUserGroup(self.group, self.patch, by: self.actor, &effects)
    }
}
