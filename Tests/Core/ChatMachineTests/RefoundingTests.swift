import ChatModel
import ClusterModel
import HashTreeCollections
import MemoryProjection
import Placement
import Testing

@testable import ChatMachine

extension Rig {
    /// Restores the shard a minute later, and checks that its rows give the same state.
    mutating func refound(key: UInt8 = 9, later: ShardMachine? = nil, dropping files: [FileID] = []) throws {
        self.pass(milliseconds: 60_000)
        let plan = Refounding(
            source: ClusterID(high: 1, low: 1), point: "2025-06-15T15:06:40Z", now: self.now,
            secrets: ClusterSecrets(tokenSigningKey: [key], tokenKeyID: "key\(key)", macKey: [key]), label: 7
        ) { bot, secrets in Digest(words: (bot.generation, UInt64(secrets.macKey[0]), 0, 0)) }
        self.index = self.index.next()
        self.effects.removeAll()
        self.machine.refound(plan, at: self.index, later: later, dropping: files, into: &self.effects)
        self.rows.take(self.effects.changes)
        var loaded = try self.restored()
        loaded.incarnation = self.machine.incarnation
        #expect(loaded == self.machine)
    }
}

@Suite struct RefoundingTests {
    private static let hook = OutgoingHook(
        id: HookID(high: 9, low: 7), name: "ci", url: "https://ci.example/hook", events: EventKinds(.messageCreated),
        channels: nil, secret: "whsec_a", createdBy: user(ada), createdAt: .zero)

    private static func withBot() -> Rig {
        var rig = Rig.directory(.closed)
        let name = UniqueName(kind: .user, name: "bot")
        rig.apply(ReserveBot(name, user(10), displayName: "", [.read], by: actor(grace)))
        rig.apply(ConfirmName(name, .user(user(10))))
        return rig
    }

    @Test func `the new cluster has been notified of no fault`() throws {
        var rig = Rig.directory(.invite)
        let ledger = FaultLedger(version: 1, entries: [.init(key: "backup_failing")])
        #expect(rig.apply(PutFaultLedger(ledger, notifies: false)) == .done)
        try rig.refound()
        #expect(rig.machine.directory.faults == FaultLedger())
    }

    @Test func `the directory gets new keys and a new incarnation, and forgets its nodes`() throws {
        var rig = Rig.directory(.closed)
        let address = PeerAddress(host: "127.0.0.1", port: 1)
        rig.apply(
            RegisterNode(
                NodeRecord(
                    id: node(1), name: "a", address: address, clientAddress: "", state: .joining, boot: BootCounter(1)))
        )
        try rig.refound()
        #expect(rig.machine.registry.nodes.isEmpty)
        #expect(rig.machine.secrets?.macKey == [9] && rig.machine.restoration?.label == 7)
        #expect(rig.machine.incarnation > .founding)
    }

    @Test func `a bot keeps its newest token, also through a second restore`() throws {
        var rig = Self.withBot()
        var later = rig
        later.apply(ChangeBot(user(10), to: 2, by: actor(grace)))
        let key = try #require(rig.machine.secrets?.macKey.first)
        let token = InheritedBotToken(generation: 2, digest: Digest(words: (2, UInt64(key), 0, 0)))
        try rig.refound(key: 200, later: later.machine)
        #expect(rig.machine.bots[user(10)]?.generation == 2)
        #expect(rig.machine.restoration?.botTokens == [user(10): token])
        try rig.refound(key: 201)
        #expect(rig.machine.restoration?.botTokens == [user(10): token])
        rig.apply(ChangeBot(user(10), to: 3, by: actor(grace)))
        try rig.refound(key: 202)
        #expect(rig.machine.restoration?.botTokens[user(10)]?.digest == Digest(words: (3, 201, 0, 0)))
    }

    @Test func `a webhook is paused in the directory, in a shard, and on its way between them`() throws {
        var directory = Rig.directory(.closed)
        #expect(directory.apply(PutOutgoingHook(Self.hook, by: actor(ada, .admin))) == .done)
        var shard = Rig.withRooms()
        shard.receive(.hookChanged(Self.hook), for: .shard(ShardID(1)))
        shard.apply(PostMessage(general, content("unsent"), by: actor(ada), nil))
        #expect(shard.machine.hookQueues.first?.lanes.count == 1)
        try directory.refound()
        try shard.refound()
        #expect(directory.machine.directory.outgoingHooks.map(\.pause) == ["restored"])
        let sent = directory.machine.outbox.compactMap { entry -> OutgoingHook? in
            if case .hookChanged(let hook) = entry.effect { hook } else { nil }
        }
        #expect(!sent.isEmpty && sent.allSatisfy { $0.pause == "restored" })
        #expect(shard.machine.hookQueues.map(\.hook.pause) == ["restored"])
        #expect(shard.machine.hookQueues.first?.lanes == [])
    }

    @Test func `an overdue message fails, and a later one still waits`() throws {
        var rig = Rig.withRooms()
        let overdue = ScheduledTests.message(1, at: rig.now.advanced(byMilliseconds: 1000))
        let waiting = ScheduledTests.message(2, at: rig.now.advanced(byMilliseconds: 3_600_000))
        for message in [overdue, waiting] { rig.apply(ScheduleMessage(user(grace), message, by: actor(grace))) }
        try rig.refound()
        #expect(rig.effects.events.isEmpty)
        #expect(rig.machine.users[user(grace)]?.extras.inbox.unreadCount(after: 0) == 1)
        #expect(rig.answer(ListScheduled(user(grace))) == .answer(.scheduled([waiting])))
    }

    @Test func `no session, push or mail is left`() throws {
        var rig = try MailTests.verified()
        rig.apply(StartSessionOn(device(1, of: ada, at: rig.now), browser))
        rig.apply(
            RegisterDevice(
                user(ada), session: session(1), id: DeviceID(high: 9, low: 1),
                address: PushAddress(platform: .fcm, target: "token"), error: nil))
        rig.apply(RequestMail(user(ada), .reset, stamp: try MailTests.claim(rig).stamp, nonce: 1, language: ""))
        MailTests.notify(&rig, seq: 2)
        #expect(rig.machine.backlog(of: .mail).total == 2 && rig.machine.backlog(of: .push).total == 1)
        try rig.refound()
        #expect(rig.machine.backlogs.isEmpty)
        #expect(rig.machine.users[user(ada)]?.sessions == [] && rig.machine.users[user(ada)]?.extras.devices == [])
    }

    @Test func `unsettled files are listed and dropped`() throws {
        var rig = Rig.withRooms()
        rig.apply(CreateFile(rig.began(file(1)), by: actor(ada)))
        rig.upload(file(2))
        rig.post([file(2)])
        #expect(rig.machine.unsettledFiles == [file(1), file(2)])
        try rig.refound(dropping: rig.machine.unsettledFiles)
        #expect(rig.file(file(1)) == nil && rig.file(file(2)) == nil && rig.pieceRows == 0)
    }

    @Test func `access that the audit log does not record is reported`() {
        var rig = Rig.withRooms()
        let alerts = HookID(high: 9, low: 1)
        rig.apply(PutHook(general, alerts, name: "alerts", secret: Digest(words: (1, 2, 3, 4)), by: actor(ada)))
        rig.apply(AddMember(secret, user(grace), by: actor(ada)))
        var later = rig
        #expect(rig.machine.accessRegained(from: later.machine).isEmpty)
        later.apply(ChangePassword(user(linus), to: "other", replacing: nil, keeping: nil))
        later.apply(RemoveHook(general, alerts, by: actor(ada)))
        later.apply(LeaveChannel(general, by: actor(grace)))
        later.apply(LeaveChannel(secret, by: actor(grace)))
        #expect(
            rig.machine.accessRegained(from: later.machine) == [
                .password(user(linus)), .incomingWebhook(general, alerts), .publicMember(general, user(grace)),
                .member(secret, user(grace)),
            ])
    }
}
