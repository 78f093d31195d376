import ChatModel
import ClusterModel

package struct UpdateWorkspace: DirectoryCommand {
    package static let kind = CommandKind.updateWorkspace
    package static var result: ResultCase<WorkspaceSettings> { .workspace }

    package let patch: WorkspacePatch
    package let actor: Principal

    package init(_ patch: WorkspacePatch, by actor: Principal) {
        self.patch = patch
        self.actor = actor
    }

    package var isWellFormed: Bool {
        self.patch.isWellFormed
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.patch)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.patch = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal)
        -> WorkspaceSettings
    {
        try machine.updateWorkspace(self.patch, self.actor, &effects)
    }
}
