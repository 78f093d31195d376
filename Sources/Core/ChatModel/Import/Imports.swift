import ClusterModel

// What an import from another chat product brings, and what the shards answer.

package struct ImportedAccount: Hashable, Sendable {
    package let id: UserID
    package let username: String
    package var displayName: String
    package var email: String?
    package var role = Role.member
    package var isDeactivated = false
    /// A bot's program does not come along, so its account is deactivated.
    package var isBot = false
    package var title = ""
    package var timeZone: String?
    /// An existing account that stands for this person, also in later imports.
    package var mappedTo: UserID?

    package init(id: UserID, username: String) {
        self.id = id
        self.username = username
        self.displayName = username
    }

    package var isActive: Bool { !self.isDeactivated && !self.isBot }

    package var isWellFormed: Bool {
        self.username.fits(1...FormLimits.nameBytesMax) && self.displayName.fits(0...FormLimits.displayNameBytesMax)
            && self.email?.fits(1...FormLimits.emailBytesMax) != false && self.title.fits(0...FormLimits.titleBytesMax)
            && self.timeZone?.fits(1...FormLimits.nameBytesMax) != false && (!self.isBot || self.role <= .member)
    }
}

package struct AccountImportOutcome: Hashable, Sendable {
    package enum Status: UInt16, Hashable, Sendable, CaseIterable {
        case created = 1
        case exists = 2
        case nameTaken = 3
    }

    /// Whether the export gives the person less than earlier ones did, and than their account still has.
    package enum Loss: UInt16, Hashable, Sendable, CaseIterable {
        case nothing = 0
        /// An import may take it away.
        case due = 1
        /// The account was not created by an import, or its role or status was changed in Roost.
        case disputed = 2
    }

    package let status: Status
    package let username: String
    package let isActive: Bool
    /// Another account has verified the address, so this one's stays unverified.
    package let isAddressTaken: Bool
    package var mappedTo: UserID?
    package var loss = Loss.nothing

    package init(_ status: Status, username: String, isActive: Bool, isAddressTaken: Bool = false) {
        self.status = status
        self.username = username
        self.isActive = isActive
        self.isAddressTaken = isAddressTaken
    }
}

/// Identifies a message of an export in its channel, without knowing its `seq`.
package struct ImportPosition: Hashable, Comparable, Sendable {
    package let at: Timestamp
    /// Counts the channel's messages with this time, from 0.
    package let number: UInt32

    package init(at: Timestamp, number: UInt32 = 0) {
        self.at = at
        self.number = number
    }

    package static func < (left: Self, right: Self) -> Bool { (left.at, left.number) < (right.at, right.number) }
}

package struct ImportedMessage: Hashable, Sendable {
    package struct Reaction: Hashable, Sendable {
        package let emoji: String
        package let users: [UserID]

        package init(emoji: String, users: [UserID]) {
            self.emoji = emoji
            self.users = users
        }
    }

    package struct Pin: Hashable, Sendable {
        package let user: UserID
        package let at: Timestamp

        package init(by user: UserID, at: Timestamp) {
            self.user = user
            self.at = at
        }
    }

    /// Ends the line that stands for a file whose bytes were not available.
    package static let missingFileMark = "(file not imported)"
    package static let emojiMax = 200
    /// With the limits of the content, this keeps one message within one log entry.
    package static let reactionsMax = 10_000

    package let position: ImportPosition
    package let author: UserID
    /// Its thread fields are not used: `root` and `isAlsoInChannel` replace them.
    package var content: MessageContent
    package var root: ImportPosition?
    package var isAlsoInChannel = false
    package var isDeleted = false
    package var editedAt: Timestamp?
    package var pin: Pin?
    package var reactions: [Reaction] = []

    package init(_ position: ImportPosition, by author: UserID, _ content: MessageContent) {
        self.position = position
        self.author = author
        self.content = content
    }

    package var isWellFormed: Bool {
        let content = self.content
        return self.position.at >= .zero && content.text.fits(0...MessageContent.textBytesMax)
            && Mention.areWellFormed(content.mentions) && content.broadcast.isWellFormed
            && content.files.count <= MessageContent.filesMax
            && content.attachments.fits(0...MessageContent.attachmentsBytesMax)
            && (content.clientID == nil || content.sourceStamp != nil) && content.thread == nil && content.root == nil
            && !content.isAlsoInChannel
            && self.reactions.count <= Self.emojiMax
            && self.reactions.allSatisfy { $0.emoji.fits(1...FormLimits.emojiBytesMax) }
            && self.reactions.reduce(0) { $0 + $1.users.count } <= Self.reactionsMax
    }
}

package struct ImportedMember: Hashable, Sendable {
    package let user: UserID
    package let role: ChannelRole
    /// Later messages are unread. nil if all are read.
    package let readUntil: Timestamp?

    package init(_ user: UserID, role: ChannelRole = .member, readUntil: Timestamp? = nil) {
        self.user = user
        self.role = role
        self.readUntil = readUntil
    }
}

/// What became of the messages or members of a batch.
package struct ImportCounts: Hashable, Sendable {
    /// For `ImportChannel`, 1 if the channel is new.
    package var imported: UInt32 = 0
    /// Already there.
    package var repeated: UInt32 = 0
    /// Messages older than the channel's last event, or members of a channel that is in use.
    package var late: UInt32 = 0
    /// Retention would delete them.
    package var expired: UInt32 = 0
    package var missingRoots: UInt32 = 0
    package var droppedReactions: UInt32 = 0
    package var droppedPins: UInt32 = 0

    package init() {}

    package mutating func add(_ other: ImportCounts) {
        self.imported += other.imported
        self.repeated += other.repeated
        self.late += other.late
        self.expired += other.expired
        self.missingRoots += other.missingRoots
        self.droppedReactions += other.droppedReactions
        self.droppedPins += other.droppedPins
    }
}

/// How far the import of a channel has come.
package struct ImportProgress: Hashable, Sendable {
    package let name: String
    package let type: ChannelType
    /// The last imported message.
    package let position: ImportPosition?
    /// The time of the last event. Nothing older can be added.
    package let end: Timestamp
    package var counts = ImportCounts()
    /// The time of the first imported message. nil if there is none, or if retention may have deleted it.
    package var start: Timestamp?
    /// The channel has an event that no import caused.
    package var isUsed = false

    package init(name: String, type: ChannelType, position: ImportPosition?, end: Timestamp) {
        self.name = name
        self.type = type
        self.position = position
        self.end = end
    }
}
