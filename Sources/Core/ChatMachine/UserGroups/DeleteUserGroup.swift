import ChatModel
import ClusterModel

/// Deletes a group and frees its handle. Deleting an unknown group succeeds.
package struct DeleteUserGroup: DirectoryCommand {
    package static let kind = CommandKind.deleteUserGroup
    package static var introducedIn: FeatureVersion { .fourth }

    package let group: UserGroupID
    package let actor: Principal

    package init(_ group: UserGroupID, by actor: Principal) {
        self.group = group
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.group)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.group = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.deleteUserGroup(self.group, by: self.actor, &effects)
    }
}
