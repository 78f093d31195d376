import ChatModel
import ClusterModel

/// Adds members and sets their read markers. It follows the messages, so that nobody sees half a history.
/// Removals precede the messages instead, which those who have left must not see.
package struct ImportMembers: ChannelCommand {
    package static let kind = CommandKind.importMembers
    package static var result: ResultCase<ImportProgress> { .importProgress }
    package static var introducedIn: FeatureVersion { .fourth }
    package static let countMax = 128
    /// A caller sends at most this many members with `readUntil` in one command, because each may need a page.
    package static var markersMax: Int { PageBudget.pagesMax }

    package let channel: ChannelID
    package let members: [ImportedMember]
    package let removed: [UserID]
    package let actor: Principal

    package init(
        _ channel: ChannelID, _ members: [ImportedMember], removing removed: [UserID] = [], by actor: Principal
    ) {
        self.channel = channel
        self.members = members
        self.removed = removed
        self.actor = actor
    }

    package var isWellFormed: Bool {
        self.members.count <= Self.countMax && self.removed.count <= Self.countMax
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.channel)
        writer.write(self.members)
        writer.write(self.removed)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.channel = try reader.read()
        self.members = try reader.readArray(bytesEach: 18)
        self.removed = try reader.readArray(bytesEach: 16)
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> ImportProgress
    {
        try machine.importMembers(self.members, removing: self.removed, in: self.channel, self.actor, &effects)
    }
}
