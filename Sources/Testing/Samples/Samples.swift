import ChatMachine
import ChatModel
import ClusterModel

// One named value of every case that has a binary form. The golden table and the round trips walk these.

/// A value with its name, erased to what the tests do with it.
struct Sample: Sendable {
    let name: String
    let bytes: [UInt8]
    /// Decodes and encodes again; throws what decoding throws.
    let reencoded: @Sendable ([UInt8]) throws -> [UInt8]
    /// True when decoding `bytes` gives the very value.
    let decodesToItself: @Sendable ([UInt8]) throws -> Bool

    init<Value: Wire & Equatable>(_ name: String, _ value: Value, type: String = "\(Value.self)") {
        self.name = "\(type).\(name)"
        self.bytes = value.encoded
        self.reencoded = { try Value(encoded: $0).encoded }
        self.decodesToItself = { try Value(encoded: $0) == value }
    }

    init(_ name: String, _ command: any Command) { self.init(name, AnyCommand(command), type: "Command") }
    init(_ name: String, _ query: any Query) { self.init(name, AnyQuery(query), type: "Query") }
}

/// A command of any type. Two are equal that have the same bytes.
struct AnyCommand: Wire, Equatable {
    let command: any Command

    init(_ command: any Command) { self.command = command }
    init(from reader: inout ByteReader) throws(WireError) { self.command = try reader.readCommand() }
    func encode(into writer: inout ByteWriter) { writer.write(command: self.command) }
    static func == (left: AnyCommand, right: AnyCommand) -> Bool { left.encoded == right.encoded }
}

/// A query of any type. Two are equal that have the same bytes.
struct AnyQuery: Wire, Equatable {
    let query: any Query

    init(_ query: any Query) { self.query = query }
    init(from reader: inout ByteReader) throws(WireError) { self.query = try reader.readQuery() }
    func encode(into writer: inout ByteWriter) { writer.write(query: self.query) }
    static func == (left: AnyQuery, right: AnyQuery) -> Bool { left.encoded == right.encoded }
}

extension LoggedCommand: Equatable {
    package static func == (left: LoggedCommand, right: LoggedCommand) -> Bool { left.encoded == right.encoded }
}

/// Values under one seed: the same on every machine.
struct ValueGenerator {
    let seed: UInt64
    var generator: SeededGenerator
    /// Where ids, times and texts come from, and who acts. nil for the golden values.
    var live: LiveWorld?
    var liveActor: Principal?

    init(seed: UInt64) {
        self.seed = seed
        self.generator = SeededGenerator(seed: seed)
    }

    mutating func number(_ bound: UInt64 = 1 << 40) -> UInt64 {
        let draw = self.generator.next()
        return self.live?.number(below: bound, draw) ?? draw % bound
    }
    mutating func chance() -> Bool { self.generator.next() & 1 == 0 }
    mutating func id<ID: PrefixedID>(_ type: ID.Type = ID.self) -> ID {
        if let live = self.live { return live.id(self.generator.next()) }
        return ID(high: self.generator.next(), low: self.generator.next())
    }
    mutating func time() -> Timestamp {
        if let live = self.live { return live.time(self.generator.next()) }
        return Timestamp(milliseconds: 1_700_000_000_000 + Int64(self.number(1 << 36)))
    }
    mutating func text(_ most: Int = 24) -> String {
        if let live = self.live { return live.text(self.generator.next()) }
        let letters = Array("abc déf 数据 🐦\"\\\n\u{0}zyx")
        let count = Int(self.number(UInt64(most)))
        return String((0..<count).map { _ in letters[Int(self.number(UInt64(letters.count)))] })
    }
    mutating func pick<Value>(_ values: [Value]) -> Value { values[Int(self.number(UInt64(values.count)))] }
    mutating func optional<Value>(_ value: Value) -> Value? { self.chance() ? value : nil }

    mutating func actor() -> Principal {
        self.liveActor ?? Principal(user: self.id(), role: self.pick(Role.allCases), session: self.id())
    }
    mutating func user() -> UserRecord {
        UserRecord(
            id: self.id(), username: self.text(), displayName: self.text(), email: self.optional(self.text()),
            role: self.pick(Role.allCases), passwordHash: self.text(), createdAt: self.time(),
            deactivatedAt: self.optional(self.time()))
    }
    mutating func session() -> SessionRecord {
        SessionRecord(
            id: self.id(), user: self.id(), generation: self.number(), rotatedAt: self.time(),
            createdAt: self.time(), expiresAt: self.time())
    }
    mutating func channel() -> ChannelRecord {
        ChannelRecord(
            id: self.id(), name: self.text(), type: self.pick(ChannelType.allCases), topic: self.text(),
            createdBy: self.id(), createdAt: self.time(), archivedAt: self.optional(self.time()),
            memberCount: self.number(), seq: self.number())
    }
    mutating func member() -> MemberRecord {
        MemberRecord(
            user: self.id(), role: self.pick(ChannelRole.allCases), joinedAt: self.time(), joinedSeq: self.number(),
            readSeq: self.number())
    }
    mutating func content() -> MessageContent {
        MessageContent(
            text: self.text(200), clientID: self.optional(self.text()),
            thread: self.optional(MessageID(channel: self.id(), seq: self.number())))
    }
    mutating func event() -> DurableEvent {
        let body: EventBody = self.pick([
            .messageCreated(self.content()), .memberJoined(self.id(), .owner), .memberLeft(self.id(), .member),
        ])
        return DurableEvent(
            channel: self.id(), seq: self.number(), at: self.time(), actor: self.id(), body: body)
    }
    mutating func node() -> NodeRecord {
        NodeRecord(
            id: NodeID(high: self.generator.next(), low: self.generator.next()), name: self.text(),
            address: PeerAddress(host: "10.0.0.\(self.number(255))", port: 7400), clientAddress: self.text(),
            state: self.pick(NodeState.allCases), boot: BootCounter(self.number()))
    }
    mutating func key() -> IdempotencyKey {
        if let actor = self.liveActor {
            return IdempotencyKey(user: actor.user, key: "sample \(self.generator.next())", fingerprint: 0)
        }
        return IdempotencyKey(user: self.id(), key: self.text(), fingerprint: self.generator.next())
    }
    mutating func owner() -> NameOwner { self.chance() ? .user(self.id()) : .channel(self.id()) }
    mutating func name() -> UniqueName { UniqueName(kind: self.chance() ? .user : .channel, name: self.text()) }
    mutating func effect() -> ShardEffect {
        self.chance()
            ? .setMembership(self.id(), self.id(), isMember: self.chance(), version: self.number())
            : .revokeSession(self.id(), self.id(), until: self.time())
    }
    mutating func shardKey() -> ShardKey {
        self.pick([.directory, .user(self.id()), .channel(self.id()), .shard(ShardID(9))])
    }
    mutating func position() -> OutboxPosition {
        OutboxPosition(index: LogIndex(self.number()), ordinal: UInt32(self.number(1 << 32)))
    }
    mutating func entry() -> OutboxEntry {
        OutboxEntry(
            source: ShardID(UInt16(self.number(1 << 16))), position: self.position(), target: self.shardKey(),
            effect: self.effect())
    }
    mutating func secrets() -> ClusterSecrets {
        ClusterSecrets(
            tokenSigningKey: (0..<32).map { _ in UInt8(self.number(256)) }, tokenKeyID: self.text(),
            macKey: (0..<32).map { _ in UInt8(self.number(256)) })
    }
}

extension ValueGenerator {
    /// One value of every case of every type with a binary form.
    mutating func samples() -> [Sample] {
        var samples: [Sample] = []
        // Later kinds come last, so that the values before them stay what they were.
        let late: [CommandKind] = [
            .startNode, .activateNodes, .drainNode, .removeNode, .buryNode, .setActiveVersion,
        ]
        for kind in CommandKind.allCases where !late.contains(kind) && Self.isEarly(kind) {
            samples.append(Sample("\(kind)", self.command(kind)))
            self.skipReservedNumbers(after: kind)
        }
        for kind in QueryKind.allCases where Self.isEarly(kind) { samples.append(Sample("\(kind)", self.query(kind))) }
        samples.append(
            Sample("any", LoggedCommand(at: self.time(), command: self.command(.postMessage), rules: .first)))
        for refusal in Refusal.allCases where refusal.rawValue <= 17 { samples.append(Sample("\(refusal)", refusal)) }
        for role in Role.allCases { samples.append(Sample("\(role)", role)) }
        for type in ChannelType.allCases { samples.append(Sample("\(type)", type)) }
        for role in ChannelRole.allCases { samples.append(Sample("\(role)", role)) }
        for registration in Registration.allCases { samples.append(Sample("\(registration)", registration)) }
        samples.append(Sample("any", self.actor()))
        samples.append(Sample("any", self.user()))
        samples.append(Sample("any", self.session()))
        samples.append(Sample("any", self.channel()))
        samples.append(Sample("any", self.member()))
        samples.append(Sample("any", self.secrets()))
        samples.append(Sample("any", self.entry()))
        samples.append(Sample("any", self.key()))
        samples += [
            Sample("messageCreated", EventBody.messageCreated(self.content())),
            Sample("memberJoined", EventBody.memberJoined(self.id(), .member)),
            Sample("memberLeft", EventBody.memberLeft(self.id(), .owner)),
            Sample("any", self.event()),
            Sample("channelJoined", UserNotice.channelJoined(self.id(), seq: self.number())),
            Sample("channelLeft", UserNotice.channelLeft(self.id())),
            Sample("sessionRevoked", UserNotice.sessionRevoked(self.id())),
            Sample("user", NameOwner.user(self.id())), Sample("channel", NameOwner.channel(self.id())),
            Sample("directory", ShardKey.directory), Sample("user", ShardKey.user(self.id())),
            Sample("channel", ShardKey.channel(self.id())), Sample("shard", ShardKey.shard(ShardID(300))),
            Sample("membership", ShardEffect.setMembership(self.id(), self.id(), isMember: true, version: 9)),
            Sample("revoke", ShardEffect.revokeSession(self.id(), self.id(), until: self.time())),
            Sample("newest", HistoryPosition.newest), Sample("before", HistoryPosition.before(300)),
            Sample("after", HistoryPosition.after(0)), Sample("around", HistoryPosition.around(1 << 40)),
            Sample("event", FeedItem.event(self.event())),
            Sample("reset", FeedItem.reset(self.id(), head: self.number())),
            Sample("notice", FeedItem.notice(self.id(), .channelLeft(self.id()))),
        ]
        samples += [
            Sample("done", CommandResult.done), Sample("refused", CommandResult.refused(.lastOwner)),
            Sample("reserved", CommandResult.reserved(.admin)), Sample("user", CommandResult.user(self.user())),
            Sample("session", CommandResult.session(self.session())),
            Sample("channel", CommandResult.channel(self.channel())),
            Sample("membership", CommandResult.membership(self.channel(), seq: self.number())),
            Sample("message", CommandResult.message(self.event())),
        ]
        let state = ChannelState(channel: self.channel(), member: self.member())
        let other = ChannelState(channel: self.channel(), member: nil)
        samples += [
            Sample("refused", QueryAnswer.refused(.notFound)), Sample("nobody", QueryAnswer.nameOwner(nil)),
            Sample("nameOwner", QueryAnswer.nameOwner(self.owner())),
            Sample(
                "listedChannels", QueryAnswer.listedChannels([ListedChannel(name: self.text(), id: self.id())])),
            Sample("user", QueryAnswer.user(self.user())), Sample("session", QueryAnswer.session(self.session())),
            Sample("memberships", QueryAnswer.memberships([self.id(), self.id()])),
            Sample("channel", QueryAnswer.channel(state)), Sample("channels", QueryAnswer.channels([state, other])),
            Sample("members", QueryAnswer.members([self.member(), self.member()])),
            Sample("events", QueryAnswer.events([self.event(), self.event()], head: self.number())),
        ]
        for kind in late { samples.append(Sample("\(kind)", self.command(kind))) }
        return samples + self.laterSamples() + self.namedSamples()
    }
}
