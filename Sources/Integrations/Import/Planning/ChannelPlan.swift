import ChatModel
import ClusterModel
import Foundation
import JSON

/// One channel in Roost, and everything of the export that goes into it.
struct ChannelPlan: Sendable {
    struct Member: Sendable {
        let id: UserID
        var isOwner: Bool
        var readUntil: Int64?
    }

    /// Several only for direct messages between the same people.
    private(set) var keys: [String]
    private(set) var slackIDs: [String]
    private(set) var channel: ExportChannel
    private(set) var type: ChannelType
    private(set) var members: [Member] = []
    /// The importing administrator, who becomes the owner of a restricted channel that nobody else could manage.
    private(set) var steward: UserID?
    private(set) var createdAt: Int64
    private(set) var lastAt: Int64
    /// Set if the channel was public in an earlier export. Its history up to here is in that public channel.
    private(set) var publicUntil: MessagePlace?
    private(set) var records: Int
    private(set) var rootTimes: Set<Int64>
    private(set) var runs: [MessageRun]
    /// In Roost. Set by `ChannelNaming`.
    var id: ChannelID?
    var name = ""
    var assumesFreeName: Bool = false

    /// For the report.
    var label: String { self.type.isDirectOrGroup ? "direct channel \(self.keys[0])" : "#\(self.name)" }

    /// The plans for all channels of an export. Counts what is skipped or changed in `report`.
    ///
    /// - Parameter publicKeys: the restricted channels that are to be public.
    static func all(
        in export: ExportContents, accounts: [String: ImportedPerson], publicKeys: Set<String>, importer: UserID,
        now: Int64,
        report: inout ImportReport
    ) -> [ChannelPlan] {
        var roles: [UserID: Role] = [:]
        for person in export.people {
            if let account = accounts[person.key], account.isActive { roles[account.id] = person.role }
        }
        roles[importer] = .admin
        // A channel without any time must still accept what a later export adds.
        let beginning = min(export.firstAt ?? now, now)
        var plans: [ChannelPlan] = []
        var directPlans: [ChannelID: Int] = [:]
        for source in export.channels {
            var plan = ChannelPlan(source, accounts: accounts, beginning: beginning, now: now)
            if publicKeys.contains(source.key) {
                plan.type = .public
            } else if plan.channel.isRestricted {
                let isManaged = plan.members.contains { member in
                    guard let role = roles[member.id], role > .guest else { return false }
                    return role.manages(.private, as: member.isOwner ? .owner : .member)
                }
                if !isManaged { plan.steward = importer }
            } else if plan.channel.type == nil {
                report.change("channel_made_private", naming: RepairedName.line(plan.channel.name.prefix(bytes: 256)))
            }
            guard plan.type.isDirectOrGroup else {
                plans.append(plan)
                continue
            }
            guard !plan.members.isEmpty else {
                report.skip("unknown_members", count: plan.records)
                continue
            }
            let id = ChannelID.direct(of: plan.members.map(\.id))
            if let index = directPlans[id] {
                plans[index].merge(plan)
                report.change("direct_channels_merged")
            } else {
                plan.id = id
                directPlans[id] = plans.count
                plans.append(plan)
            }
        }
        return plans
    }

    private init(_ source: ExportContents.Channel, accounts: [String: ImportedPerson], beginning: Int64, now: Int64) {
        let name = source.key.split(separator: "/").last.map(String.init) ?? ""
        self.keys = [source.key]
        self.channel = source.listed ?? ExportChannel(key: source.key, name: name, type: nil)
        self.slackIDs = [source.listed?.slackID].compactMap(\.self).filter { SlackAlias.Kind(of: $0) == .channel }
        self.type = self.channel.type ?? .private
        self.lastAt = source.lastAt
        self.records = source.records
        self.rootTimes = source.rootTimes
        self.runs = source.runs
        let created = self.channel.createdAt.flatMap { (1...now).contains($0) ? $0 : nil }
        self.createdAt = min(created ?? source.firstAt ?? beginning, source.firstAt ?? now, now)

        var members = source.listed == nil ? [] : self.channel.members + source.addedMembers
        if self.channel.type == nil { members += source.authors.sorted().map { ExportMember($0) } }
        self.channel.members = []
        let creator = self.channel.creator
        self.add(
            members.compactMap { member in
                accounts[member.person].map {
                    Member(id: $0.id, isOwner: member.isOwner || member.person == creator, readUntil: member.readUntil)
                }
            })
    }

    /// For a conversation that cannot be a direct message in Roost. The same people can read it.
    mutating func makePrivate(id: ChannelID) {
        self.type = .private
        var channel = ExportChannel(
            key: "direct/\(id)", name: "conversation-\(id.description.suffix(6))", type: .private)
        channel.pins = self.channel.pins
        channel.topic = self.channel.topic
        self.channel = channel
        for index in self.members.indices { self.members[index].isOwner = false }
    }

    /// Keeps the new messages of a channel that has become private out of the public one that an earlier run created.
    ///
    /// - Returns: true if the plan is now for another channel.
    mutating func continueInPrivate(after state: ChannelState) -> Bool {
        let position = state.position ?? MessagePlace(at: 0, n: 0)
        guard self.type == .private, state.type == "public", self.publicUntil == nil, self.lastAt > position.at else {
            return false
        }
        self.publicUntil = position
        return true
    }

    private mutating func merge(_ other: ChannelPlan) {
        self.keys += other.keys
        self.slackIDs += other.slackIDs
        self.channel.pins.merge(other.channel.pins) { first, _ in first }
        self.createdAt = min(self.createdAt, other.createdAt)
        self.lastAt = max(self.lastAt, other.lastAt)
        self.records += other.records
        self.rootTimes.formUnion(other.rootTimes)
        self.runs += other.runs
        self.add(other.members)
    }

    private mutating func add(_ members: [Member]) {
        var indexes = Dictionary(uniqueKeysWithValues: self.members.enumerated().map { ($1.id, $0) })
        for member in members {
            guard let index = indexes[member.id] else {
                indexes[member.id] = self.members.count
                self.members.append(member)
                continue
            }
            self.members[index].isOwner = self.members[index].isOwner || member.isOwner
            self.members[index].readUntil = [self.members[index].readUntil, member.readUntil].compactMap { $0 }.max()
        }
    }
}

/// How far a channel is imported, as the cluster reports it.
struct ChannelState: Decodable, Sendable {
    let id: String?
    var status: String
    let name: String?
    let type: String?
    let used: Bool?
    let position: MessagePlace?
    /// The time of the first imported message.
    let start: Int64?
    /// The time of the channel's last event.
    let end: Int64?
}

/// How the cluster names an imported message: by its time, and its number among the channel's messages of that time.
struct MessagePlace: Decodable, Comparable, Sendable {
    let at: Int64
    let n: Int

    static func < (left: MessagePlace, right: MessagePlace) -> Bool { (left.at, left.n) < (right.at, right.n) }
}

extension ChannelPlan {
    /// For the report.
    func describe(_ file: ExportFile, at time: Int64) -> String {
        let day = CalendarTime(Timestamp(milliseconds: time)).text.prefix(10)
        return "\(RepairedName.file(file.name)) in \(self.label), \(day)"
    }

    /// The request that creates the channel, or finds it.
    func request(
        keys: ImportKeys, isDryRun: Bool, topic: String = "", creator: UserID? = nil, listsMembers: Bool = false,
        after: String? = nil
    ) -> [UInt8] {
        JSONWriter.object { writer in
            writer.field("dry_run", isDryRun)
            writer.field("created_at", self.createdAt)
            writer.field("topic", topic)
            guard !self.type.isDirectOrGroup else {
                writer.field("type", "direct")
                return writer.array("user_ids", self.members) { $0.value($1.id) }
            }
            writer.field("key", keys.channel(self.channel.key + (self.publicUntil == nil ? "" : "/private")))
            writer.field("type", self.type.name)
            writer.field("name", self.name)
            if listsMembers { writer.field("list_members", true) }
            if let after { writer.field("members_after", after) }
            if let creator { writer.field("created_by", creator) }
        }
    }
}
