import ChatModel
import ClusterModel

/// One shard's part of the administrators' table of people. Since data version 5.
package struct ListPeopleTable: Query {
    package static let kind = QueryKind.peopleTable
    package static var result: AnswerCase<TablePage<PersonRow>> { .value() }

    package let shard: ShardID
    package let filter: PeopleFilter
    package let range: TableRange
    package let viewer: Principal
    package var shardKey: ShardKey { .shard(self.shard) }

    package init(_ shard: ShardID, _ filter: PeopleFilter, _ range: TableRange, viewer: Principal) {
        self.shard = shard
        self.filter = filter
        self.range = range
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.filter)
        writer.write(self.range)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), try reader.read(), try reader.read(), viewer: try reader.read())
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<Answer> {
        guard self.viewer.role == .admin else { throw .forbidden }
        let (filter, search) = (self.filter, TableSearch(self.filter.text))
        let (bots, named) = (Set(filter.bots), Set(filter.named))
        let bytes = Dictionary(filter.uploaders.map { ($0.user, $0.bytes) }, uniquingKeysWith: max)
        var selection = TableSelection(self.range)
        var counts = [UInt64](repeating: 0, count: PersonStatus.allCases.count * Role.allCases.count)
        for entry in machine.users.values where !bots.contains(entry.record.id) {
            guard search.isEmpty || named.contains(entry.record.id) || entry.matches(search) else { continue }
            let status = entry.status(activeSince: filter.activeSince)
            counts[status.countIndex(of: entry.record.role)] += 1
            guard filter.statuses.contains(status), filter.roles.contains(entry.record.role) else { continue }
            selection.offer(entry.position(by: filter.order, bytes))
        }
        let page = selection.page(counts: counts) { position -> PersonRow? in
            let user: UserID = position.rowID()
            guard let (record, profile) = machine.profile(of: user) else { return nil }
            return PersonRow(
                user: record, profile: profile, lastActiveAt: machine.users[user]?.lastActiveAt,
                isErased: machine.erasures.people[user] != nil)
        }
        return .answer(page)
    }
}

/// Each person has exactly one.
package enum PersonStatus: UInt16, Sendable, Hashable, NamedCase, ByteCoded {
    case recent = 1
    case inactive = 2
    case neverSignedIn = 3
    case deactivated = 4

    package static var wireName: StaticStringName { "PersonStatus" }

    package var name: String {
        switch self {
        case .recent: "recent"
        case .inactive: "inactive"
        case .neverSignedIn: "never_signed_in"
        case .deactivated: "deactivated"
        }
    }

    fileprivate func countIndex(of role: Role) -> Int {
        Int(self.rawValue - 1) * Role.allCases.count + Int(role.rawValue - 1)
    }
}

package struct PeopleFilter: Hashable, Sendable, Wire {
    package enum Order: UInt16, Sendable, Hashable, NamedCase, ByteCoded {
        case name = 1
        case lastActive = 2
        case created = 3
        /// Since data version 7.
        case fileBytes = 4

        package static var wireName: StaticStringName { "PeopleOrder" }

        package var name: String {
            switch self {
            case .name: "name"
            case .lastActive: "last_active"
            case .created: "created"
            case .fileBytes: "file_bytes"
            }
        }
    }

    package let text: String
    package let statuses: [PersonStatus]
    package let roles: [Role]
    package let order: Order
    /// Where `inactive` ends and `recent` begins.
    package let activeSince: Timestamp
    /// They are left out. Only the directory knows which accounts are bots.
    package var bots: [UserID] = []
    /// They match `text` too. The directory finds names without their accents.
    package var named: [UserID] = []
    /// For the order `fileBytes`, because a person's files lie in other shards.
    package var uploaders: [Uploader] = []

    package init(text: String, statuses: [PersonStatus], roles: [Role], order: Order, activeSince: Timestamp) {
        self.text = text
        self.statuses = statuses
        self.roles = roles
        self.order = order
        self.activeSince = activeSince
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.text)
        writer.write(self.statuses)
        writer.write(self.roles)
        writer.write(self.order)
        writer.write(self.activeSince)
        writer.write(self.bots)
        writer.write(self.named)
        if self.order == .fileBytes { writer.write(self.uploaders) }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            text: try reader.read(String.self, max: FormLimits.nameBytesMax), statuses: try reader.readArray(),
            roles: try reader.readArray(), order: try reader.read(), activeSince: try reader.read())
        self.bots = try reader.readArray(bytesEach: 16)
        self.named = try reader.readArray(bytesEach: 16)
        if self.order == .fileBytes { self.uploaders = try reader.readArray(bytesEach: 17) }
    }
}

package struct PersonRow: Hashable, Sendable {
    /// Without the password hash.
    package let user: UserRecord
    package let profile: ProfileExtra
    package let lastActiveAt: Timestamp?
    package let isErased: Bool
}

extension PersonRow: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.user)
        writer.write(self.profile)
        writer.write(self.lastActiveAt)
        writer.write(self.isErased)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            user: try reader.read(), profile: try reader.read(), lastActiveAt: try reader.readOptional(),
            isErased: try reader.read())
    }
}

extension TablePage where Row == PersonRow {
    /// Of the people who match the text.
    package func count(_ statuses: [PersonStatus], _ roles: [Role]) -> UInt64 {
        statuses.reduce(0) { sum, status in roles.reduce(sum) { $0 &+ self.count(at: status.countIndex(of: $1)) } }
    }
}

extension UserEntry {
    fileprivate func matches(_ search: TableSearch) -> Bool {
        search.matches(
            self.record.displayName, self.record.username, self.record.email ?? "", self.extras.profile.title)
    }

    fileprivate func status(activeSince: Timestamp) -> PersonStatus {
        guard self.record.deactivatedAt == nil else { return .deactivated }
        guard let last = self.lastActiveAt else { return .neverSignedIn }
        return last >= activeSince ? .recent : .inactive
    }

    fileprivate func position(by order: PeopleFilter.Order, _ bytes: [UserID: UInt64]) -> TablePosition {
        switch order {
        case .name:
            TablePosition(
                text: self.record.displayName.isEmpty ? self.record.username : self.record.displayName, self.record.id)
        case .lastActive: TablePosition(time: self.lastActiveAt, self.record.id)
        case .fileBytes: TablePosition(number: bytes[self.record.id] ?? 0, self.record.id)
        case .created: TablePosition(time: self.record.createdAt, self.record.id)
        }
    }
}
