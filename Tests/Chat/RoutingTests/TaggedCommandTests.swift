import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Testing

@testable import Routing

/// `EndSession`, as a later release might extend it.
private struct GrownEndSession: UserCommand {
    static let kind = CommandKind.endSession
    static let taggedFields: [TaggedField<Self>] = [TaggedField(200, \.reason, since: .sixth)]

    let released: EndSession
    var reason: String?

    var user: UserID { self.released.user }
    var isWellFormed: Bool { true }

    init(_ released: EndSession, reason: String?) { (self.released, self.reason) = (released, reason) }
    init(from reader: inout ByteReader) throws(WireError) { self.released = try EndSession(from: &reader) }
    func encode(into writer: inout ByteWriter) { self.released.encode(into: &writer) }
    func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        guard self.reason == nil else { throw .conflict }
    }
}

@Suite(.serialized) struct TaggedCommandTests {
    private let released = EndSession(UserID(high: 0xff, low: 1), SessionID(high: 2, low: 3))

    private func bytes(of command: any Command) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(command: command)
        return writer.bytes
    }

    @Test func `a command whose new field is not set has its released bytes`() {
        #expect(self.bytes(of: GrownEndSession(self.released, reason: nil)) == self.bytes(of: self.released))
    }

    @Test func `the rule sees the field`() throws {
        var reader = ByteReader(self.bytes(of: GrownEndSession(self.released, reason: "lost")))
        let head = try CommandHead(from: &reader)
        #expect(head.kind == .endSession)
        var (machine, effects) = (ShardMachine(shard: ShardID(1)), ApplyEffects())
        let result = try GrownEndSession.apply(from: &reader, after: head, on: &machine, &effects) { _, _ in }
        #expect(result == .refused(.conflict))
    }

    @Test func `a machine that does not know the field stops at it, and changes nothing`() {
        let command = GrownEndSession(self.released, reason: "lost")
        let entry = LoggedCommand(at: Timestamp(milliseconds: 5), command: command).encoded
        var (machine, effects) = (ShardMachine(shard: ShardID(1)), ApplyEffects())
        #expect(throws: WireError.unknownKind(200, of: "field of EndSession")) {
            try machine.apply(encoded: entry, in: 0..<entry.count, at: LogIndex(1), into: &effects)
        }
        #expect(effects.changes.isEmpty)
    }

    @Test func `a field enters no log before its data version is active`() async throws {
        let cluster = try InProcessCluster()
        let (router, record) = (try await cluster.start(1, founding: true).router, cluster.record(1))
        #expect(await cluster.eventually { (try? await router.result(RegisterNode(record))) == .done })
        let start = NodeStart(
            node: record.id, boot: record.boot, nonce: 7, address: record.address, clientAddress: "", versions: .current
        )
        _ = try await router.result(StartNode(start))
        #expect(try await router.result(SetActiveVersion(.fifth)) == .done)

        let (plain, grown) = (GrownEndSession(self.released, reason: nil), GrownEndSession(self.released, reason: "a"))
        func mayPropose(_ command: any Command) async -> Bool {
            await withCheckedContinuation { answer in
                router.onLoop { answer.resume(returning: router.mayPropose(command)) }
            }
        }
        #expect(await mayPropose(plain))
        #expect(try await router.result(grown) == .refused(.unsupportedVersion))

        #expect(try await router.result(SetActiveVersion(.sixth)) == .done)
        #expect(await cluster.eventually { await mayPropose(grown) })
        try await cluster.finish()
    }
}
