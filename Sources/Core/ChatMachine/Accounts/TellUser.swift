import ChatModel
import ClusterModel

/// Tells a person's or a bot's own sockets, wherever they are, of a command, its answer or a read marker. Nothing is kept.
package struct TellUser: UserCommand {
    package static let kind = CommandKind.tellUser
    package static var introducedIn: FeatureVersion { .third }

    package let user: UserID
    package let notice: UserNotice

    package init(_ user: UserID, _ notice: UserNotice) {
        self.user = user
        self.notice = notice
    }

    package var isWellFormed: Bool { self.notice.isRelayable }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.notice)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.notice = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.tell(self.user, self.notice, &effects)
    }
}
