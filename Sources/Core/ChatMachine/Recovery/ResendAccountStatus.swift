import ChatModel
import ClusterModel
import Placement

/// After a forced recovery, tells every shard again which accounts are suspended or erased.
///
/// A shard that lost a reactivation would otherwise refuse the account permanently, and one that lost a redaction would
/// keep the messages. A shard whose copy is right changes nothing.
package struct ResendAccountStatus: DirectoryCommand {
    package static let kind: CommandKind = .resendAccountStatus
    package static var introducedIn: FeatureVersion { .sixth }
    package static var awaitsEffects: Bool { false }

    package init() {}

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {}
    package init(from reader: inout ByteReader) throws(WireError) {}

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        guard !machine.isCongested else { throw .congested }
        let shards: [ShardID] = machine.map.shardsAndDirectory
        machine.resendSuspensions(to: shards, &effects)
        machine.resendErasuresToAllShards(&effects)
    }
}
