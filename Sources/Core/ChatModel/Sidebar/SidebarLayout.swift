import ClusterModel

/// How a user has arranged the sidebar. Since data version 4.
package struct SidebarLayout: Hashable, Sendable {
    package static let sectionsMax = 50
    package static let entriesMax = 5000
    /// The section that always exists. It is not in `sections`.
    package static let favoritesID = "favorites"

    package enum Sort: UInt16, Sendable, Hashable, NamedCase {
        /// Channels by name and direct messages by activity.
        case standard = 1
        case name = 2
        case activity = 3

        package var name: String {
            switch self {
            case .standard: "default"
            case .name: "name"
            case .activity: "activity"
            }
        }
    }

    package struct Section: Hashable, Sendable {
        /// Chosen by the client, so that one patch can create a section and fill it.
        package let id: String
        package var name: String
        package var position: UInt32

        package init(id: String, name: String, position: UInt32) {
            self.id = id
            self.name = name
            self.position = position
        }
    }

    /// A channel that is not simply in its usual place.
    package struct Entry: Hashable, Sendable {
        package let channel: ChannelID
        package var section: String?
        /// Clients hide the conversation until it has a message after this time.
        package var closedThrough: Timestamp?

        package init(channel: ChannelID, section: String? = nil, closedThrough: Timestamp? = nil) {
            self.channel = channel
            self.section = section
            self.closedThrough = closedThrough
        }
    }

    /// Rises with each change.
    package var version: UInt64 = 0
    package var sort = Sort.standard
    /// Sorted by position. Sections of one position keep their order.
    package var sections: [Section] = []
    /// Sorted by channel.
    package var entries: [Entry] = []

    package init() {}
}

/// A change of single sections and entries. Two devices that change different things do not undo each other.
package struct SidebarPatch: Hashable, Sendable {
    package static let entriesMax = 1000

    package struct Section: Hashable, Sendable {
        package let id: String
        /// Setting the name of an unknown section creates it, and clearing the name deletes the section.
        package var name: Change<String>
        package var position: UInt32?

        package init(id: String, name: Change<String> = .keep, position: UInt32? = nil) {
            self.id = id
            self.name = name
            self.position = position
        }
    }

    package struct Entry: Hashable, Sendable {
        package let channel: ChannelID
        package var section: Change<String>
        package var closedThrough: Change<Timestamp>

        package init(channel: ChannelID, section: Change<String> = .keep, closedThrough: Change<Timestamp> = .keep) {
            self.channel = channel
            self.section = section
            self.closedThrough = closedThrough
        }
    }

    package var sort: SidebarLayout.Sort?
    package var sections: [Section]
    package var entries: [Entry]

    package init(sort: SidebarLayout.Sort? = nil, sections: [Section] = [], entries: [Entry] = []) {
        self.sort = sort
        self.sections = sections
        self.entries = entries
    }

    /// A patch may delete all sections and create as many.
    package static let sectionsMax = 2 * SidebarLayout.sectionsMax

    package var isWellFormed: Bool {
        self.sections.count <= Self.sectionsMax && self.entries.count <= Self.entriesMax
            && self.sections.allSatisfy { section in
                Self.isSectionID(section.id) && section.id != SidebarLayout.favoritesID
                    && section.name.satisfies { $0.fits(1...FormLimits.displayNameBytesMax) }
            }
            && self.entries.allSatisfy { $0.section.satisfies(Self.isSectionID) }
    }

    /// 1 to 32 of `a-z`, `0-9` and `-`. Being ASCII, ids compare the same in every version of Unicode.
    package static func isSectionID(_ text: String) -> Bool {
        text.fits(1...32)
            && text.unicodeScalars.allSatisfy { ("a"..."z").contains($0) || ("0"..."9").contains($0) || $0 == "-" }
    }
}
