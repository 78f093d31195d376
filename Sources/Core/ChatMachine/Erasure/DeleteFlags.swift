import ChatModel
import ClusterModel

/// Deletes reports, open or resolved, because they quote messages that were erased. The caller finds them, since the
/// machine does not know the resolved ones, and an open one may be resolved before the erasure reaches the directory.
package struct DeleteFlags: DirectoryCommand {
    package static let kind = CommandKind.deleteFlags
    package static var introducedIn: FeatureVersion { .fifth }

    package let flags: [FlagID]
    package let actor: Principal

    package init(_ flags: [FlagID], by actor: Principal) {
        self.flags = flags
        self.actor = actor
    }

    package var isWellFormed: Bool { self.flags.count <= ShardMachine.pageMax }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.flags)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.readArray(bytesEach: 16), by: try reader.read())
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        // By the token's role: an administrator who has erased their own account still finishes the request.
        guard self.actor.role == .admin else { throw .forbidden }
        let named = Set(self.flags)
        machine.deleteOpenFlags(&effects) { named.contains($0.id) }
        for flag in self.flags { machine.record(.drop(.resolvedFlag, key: RecordKey.of(flag)), &effects) }
    }
}
