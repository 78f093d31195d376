import ChatModel
import ClusterModel

/// Raises what leaders may propose; every member must support it.
package struct SetActiveVersion: DirectoryCommand {
    package static let kind = CommandKind.setActiveVersion

    package let version: FeatureVersion

    package init(_ version: FeatureVersion) {
        self.version = version
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.version)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.version = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.setActiveVersion(self.version, &effects)
    }
}
