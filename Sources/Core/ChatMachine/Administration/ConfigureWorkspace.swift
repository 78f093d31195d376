import ChatModel
import ClusterModel

/// `UpdateWorkspace` with the settings of data version 4 and later.
package struct ConfigureWorkspace: DirectoryCommand {
    package static let kind = CommandKind.configureWorkspace
    package static var result: ResultCase<WorkspaceSettings> { .workspace }
    package static var introducedIn: FeatureVersion { .fourth }

    package let patch: WorkspacePatch
    package let options: [WorkspaceOption]
    package let actor: Principal

    package init(_ patch: WorkspacePatch = WorkspacePatch(), options: [WorkspaceOption], by actor: Principal) {
        self.patch = patch
        self.options = options
        self.actor = actor
    }

    package var isWellFormed: Bool {
        self.patch.isWellFormed && self.options.allSatisfy(\.isWellFormed)
            && Set(self.options.map(\.name)).count == self.options.count
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.patch)
        writer.write(self.options)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.patch = try reader.read()
        self.options = try reader.readArray(bytesEach: 2)
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal)
        -> WorkspaceSettings
    {
        if let refusal = machine.refusal(of: self.actor, below: .admin) { throw refusal }
        for case let file? in self.options.values(of: \.icon) where file != machine.workspace.icon {
            try machine.checkPicture(file, of: .workspace, by: self.actor)
        }
        _ = try machine.updateWorkspace(self.patch, before: self.options, self.actor, &effects)
        machine.setWorkspaceOptions(self.options, by: self.actor, &effects)
        return machine.workspace
    }
}
