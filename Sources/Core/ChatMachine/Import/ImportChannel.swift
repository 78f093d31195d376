import ChatModel
import ClusterModel

/// Creates a channel with an old date. `.alreadyExists` for a channel that no import created.
package struct ImportChannel: ChannelCommand {
    package static let kind = CommandKind.importChannel
    package static var result: ResultCase<ImportProgress> { .importProgress }
    package static var introducedIn: FeatureVersion { .fourth }

    package let newChannel: NewChannel
    /// Of a direct or group channel, sorted. Empty for others.
    package let people: [UserID]
    package let creator: UserID
    package let createdAt: Timestamp
    package let actor: Principal

    package init(
        _ newChannel: NewChannel, people: [UserID] = [], creator: UserID, createdAt: Timestamp, by actor: Principal
    ) {
        self.newChannel = newChannel
        self.people = people
        self.creator = creator
        self.createdAt = createdAt
        self.actor = actor
    }

    package var channel: ChannelID { self.newChannel.id }

    package var isWellFormed: Bool {
        let new = self.newChannel
        guard self.createdAt >= .zero, new.topic.fits(0...FormLimits.topicBytesMax) else { return false }
        guard new.type.isDirectOrGroup else {
            return self.people.isEmpty && new.name.fits(1...FormLimits.nameBytesMax)
                && new.folded.fits(1...FormLimits.nameBytesMax)
        }
        return (1...FormLimits.directPeopleMax).contains(self.people.count) && self.people == Set(self.people).sorted()
            && new.id == ChannelID.direct(of: self.people) && (new.type == .group) == (self.people.count > 2)
            && new.name.isEmpty && new.folded.isEmpty
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.newChannel)
        writer.write(self.people)
        writer.write(self.creator)
        writer.write(self.createdAt)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.newChannel = try reader.read()
        self.people = try reader.readArray(bytesEach: 16)
        self.creator = try reader.read()
        self.createdAt = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> ImportProgress
    {
        try machine.importChannel(self, &effects)
    }
}

extension ResultCase<ImportProgress> {
    package static var importProgress: Self {
        Self(wrap: { .importProgress($0) }, unwrap: { if case .importProgress(let value) = $0 { value } else { nil } })
    }
}
