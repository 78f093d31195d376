import ChatModel
import ClusterModel
import Foundation
import Testing

@testable import ChatMachine

@Suite struct ChannelAccessTests {
    /// Linus's position in a channel of Ada's.
    private struct Case {
        let type: ChannelType
        let role: Role
        let member: ChannelRole?
        let isArchived: Bool

        var linusActor: Principal { actor(linus, self.role) }

        /// The first columns of the shared table.
        var label: String {
            "\(self.type.name) \(self.role.name) \(self.member?.name ?? "none") \(self.isArchived ? "archived" : "active")"
        }

        /// In the order of the shared table's columns.
        var policies: [ChannelRightsPatch] {
            guard !self.type.isDirectOrGroup else { return [ChannelRightsPatch()] }
            let posters = self.member == nil ? [] : [user(linus)]
            return [
                ChannelRightsPatch(), ChannelRightsPatch(post: .owners), ChannelRightsPatch(reply: .owners),
                ChannelRightsPatch(add: .owners),
                ChannelRightsPatch(post: .owners, reply: .owners, add: .owners, posters: posters),
            ]
        }

        static var all: [Case] {
            var cases: [Case] = []
            for type in ChannelType.allCases {
                let members: [ChannelRole?] = type.isDirectOrGroup ? [nil, .member] : [nil, .member, .owner]
                for isArchived in type.isDirectOrGroup ? [false] : [false, true] {
                    for role in Role.allCases {
                        cases += members.map { Case(type: type, role: role, member: $0, isArchived: isArchived) }
                    }
                }
            }
            return cases
        }

        /// - Returns: the shard, and a message of Ada's in the channel.
        func build(_ policy: ChannelRightsPatch) throws -> (rig: Rig, root: MessageID) {
            var rig = Rig.withRooms()
            var id = self.type == .public ? general : secret
            if self.type.isDirectOrGroup {
                let other = self.member == nil ? 4 : linus
                let people = (self.type == .direct ? [ada, other] : [ada, grace, other]).map(user)
                id = ChannelID.direct(of: people)
                rig.apply(OpenDirect(id, people, by: actor(ada)))
            } else {
                rig.apply(AddMember(id, user(grace), by: actor(ada)))
                if let member = self.member {
                    rig.apply(AddMember(id, user(linus), by: actor(ada)))
                    rig.apply(SetChannelRole(id, user(linus), member, by: actor(ada)))
                }
            }
            let posted = rig.apply(PostMessage(id, content("old"), by: actor(ada), nil))
            if !policy.isEmpty {
                rig.apply(UpdateChannelRights(UpdateChannel(id, ChannelPatch(), by: actor(ada)), policy))
            }
            if self.isArchived { rig.apply(ArchiveChannel(id, by: actor(ada))) }
            let entry = try #require(rig.machine.channels[id])
            try #require(entry.record.type == self.type && entry.member(user(linus))?.role == self.member)
            try #require(entry.extra.rights == policy.initial && (entry.record.archivedAt != nil) == self.isArchived)
            return (rig, try #require(posted.event).messageID)
        }
    }

    /// Commands that would each change something, with the right that each needs.
    private static func commands(by who: Principal, at root: MessageID, epoch: UInt64, isArchived: Bool)
        -> [(ChannelRights.Action, any Command)]
    {
        let id = root.channel
        func reply(alsoInChannel: Bool) -> PostMessage {
            let reply = MessageContent(text: "re", clientID: nil, thread: root, isAlsoInChannel: alsoInChannel)
            return PostMessage(id, reply, by: who, nil)
        }
        let archive: any Command = isArchived ? UnarchiveChannel(id, by: who) : ArchiveChannel(id, by: who)
        let rights = ChannelRightsPatch(add: .owners)
        return [
            (.post, PostMessage(id, content("new"), by: who, nil)),
            (.reply, reply(alsoInChannel: false)),
            (.replyInChannel, reply(alsoInChannel: true)),
            (.pin, Pin(root, MessageSnapshot(content: content("old"), editedAt: nil, version: 0), by: who)),
            (.setTopic, UpdateChannel(id, ChannelPatch(topic: "new"), by: who)),
            (.setTopic, SetBookmark(Bookmark(id: "a", title: "b", url: "c"), in: id, by: who)),
            (.add, AddMember(id, user(9), by: who)),
            (.remove, RemoveMember(id, user(grace), by: who)),
            (.assignRole, SetChannelRole(id, user(grace), .owner, by: who)),
            (.configure, UpdateChannel(id, ChannelPatch(retentionDays: .set(7)), by: who)),
            (.configure, UpdateChannelRights(UpdateChannel(id, ChannelPatch(), by: who), rights)),
            (.manage, RenameChannel(id, name: "new", folded: "new", epoch: epoch, by: who, nil)),
            (.manage, archive),
        ]
    }

    @Test func `each right that a view reports is what the machine does`() throws {
        for scene in Case.all {
            for policy in scene.policies {
                let (rig, root) = try scene.build(policy)
                let view = rig.machine.view(of: root.channel, for: scene.linusActor)
                let commands = Self.commands(
                    by: scene.linusActor, at: root, epoch: view?.extra.nameEpoch ?? 0, isArchived: scene.isArchived)
                for (action, command) in commands {
                    var trial = rig
                    var refusal: Refusal?
                    if case .refused(let reason) = trial.apply(command) { refusal = reason }
                    var reported: Refusal? = .notFound
                    if let view { reported = view.access(of: scene.linusActor).refusal(to: action) }
                    #expect(refusal == reported, "\(scene.label), \(policy): \(type(of: command)) to \(action)")
                }
            }
        }
    }

    @Test func `the reported rights are those of the table that the web client follows`() throws {
        var rows: Set<String> = []
        for scene in Case.all {
            let cells: [String] = try scene.policies.compactMap { policy in
                let (rig, root) = try scene.build(policy)
                guard let view = rig.machine.view(of: root.channel, for: scene.linusActor) else { return nil }
                let access = view.access(of: scene.linusActor)
                return String(zip(ChannelAccess.reported, "mtpria").map { access.allows($0.action) ? $1 : "-" })
            }
            if !cells.isEmpty { rows.insert(([scene.label] + cells).joined(separator: " ")) }
        }
        let file = URL(filePath: #filePath).appending(path: "../../../Web/channel-rights.txt").standardized
        let table = try String(contentsOf: file, encoding: .utf8).split(separator: "\n").filter { $0.first != "#" }
            .map { $0.split(separator: " ").joined(separator: " ") }
        #expect(rows.symmetricDifference(table).sorted() == [])
    }
}
