import ChatModel
import ClusterModel

/// What the shard's leader has posted to outgoing webhooks, and with what success.
package struct HooksDelivered: OwnCommand {
    package static let kind = CommandKind.hooksDelivered
    package static var introducedIn: FeatureVersion { .third }
    package static var awaitsEffects: Bool { false }

    package let reports: [HookReport]

    package init(_ reports: [HookReport]) { self.reports = reports }

    package var isWellFormed: Bool { self.reports.allSatisfy(\.isWellFormed) }

    package func encode(into writer: inout ByteWriter) { writer.write(self.reports) }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.reports = try reader.readArray(bytesEach: 34)
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        machine.hooksDelivered(self.reports, &effects)
    }
}
