import ChatModel
import ClusterModel

/// Sends a frame about a surface to a user's sockets. Nothing is stored.
package struct AnnounceSurface: UserCommand {
    package static let kind = CommandKind.announceSurface
    package static var introducedIn: FeatureVersion { .fourth }

    package let user: UserID
    /// A JSON object, written by a node.
    package let frame: [UInt8]

    package init(_ user: UserID, frame: [UInt8]) {
        self.user = user
        self.frame = frame
    }

    package var isWellFormed: Bool { (1...Surface.bytesMax).contains(self.frame.count) }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.frame)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.user = try reader.read()
        self.frame = try reader.readBytes(max: Surface.bytesMax)
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.tell(self.user, .surfaceChanged(frame: self.frame), &effects)
    }
}
