import ChatModel
import ClusterModel

package struct AbortChannel: ChannelCommand {
    package static let kind = CommandKind.abortChannel

    package let channel: ChannelID

    package init(_ channel: ChannelID) {
        self.channel = channel
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.abort(self.channel, &effects)
    }
}
