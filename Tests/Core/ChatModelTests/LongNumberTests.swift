import ClusterModel
import Testing

@testable import ChatMachine
@testable import ChatModel
@testable import Samples

@Suite struct LongNumberTests {
    /// A number that no table will reach. Its low byte is the number of a post.
    private static let unknown: UInt16 = 0xF046
    private static let tag: [UInt8] = [255, 0x46, 0xF0]

    @Test func `every table reads the whole number`() {
        func check<Value: Wire>(_ type: Value.Type) {
            let error = #expect(throws: WireError.self) { _ = try Value(encoded: Self.tag) }
            guard case .unknownKind(UInt64(Self.unknown), _)? = error else {
                Issue.record("\(type) threw \(String(describing: error))")
                return
            }
            #expect(throws: WireError.invalid("escaped tag below 255"), "\(type)") {
                _ = try Value(encoded: [255, 1, 0])
            }
        }
        let tables: [any Wire.Type] = [
            AnyCommand.self, AnyQuery.self, CommandResult.self, QueryAnswer.self, ShardEffect.self, EventBody.self,
            UserNotice.self, FeedItem.self, ShardKey.self, Role.self, NotificationKind.self, NodeState.self,
            WorkspaceOption.self,
        ]
        for table in tables { check(table) }
    }

    @Test func `a command with a long number is not taken for a post`() throws {
        let user = Principal(user: UserID(high: 1, low: 2), role: .member, session: SessionID(high: 3, low: 4))
        let content = MessageContent(text: "hello", clientID: nil, thread: nil)
        let post = PostMessage(ChannelID(high: 5, low: 6), content, by: user, nil)
        var logged = LoggedCommand(at: .zero, command: post).encoded
        try #require(LoggedPost(encoded: logged) != nil)
        logged.replaceSubrange(9...9, with: Self.tag)

        #expect(LoggedPost(encoded: logged) == nil)
        var reader = ByteReader(logged, in: 9..<logged.count)
        let received = ReceivedPost(from: &reader)
        #expect(received == nil && reader.position == 9)
        #expect(throws: WireError.unknownKind(UInt64(Self.unknown), of: "Command")) {
            try LoggedCommand(encoded: logged)
        }
    }

    @Test func `the state hash tells a long kind from another sort of change`() {
        func hash(_ kind: UInt16, mark: UInt16) -> UInt64 {
            var hash = ContentHash(1)
            hash.feed(kind: kind, mark: mark)
            return hash.value
        }
        #expect(
            Set([hash(300, mark: 0), hash(44, mark: 0), hash(44, mark: 1 << 8), hash(300, mark: 1 << 8)]).count == 4)
    }

    @Test func `a refusal has one encoding`() throws {
        #expect(try Refusal(encoded: [0xC0, 1]) == .wrongCode)
        #expect(throws: WireError.invalid("padded number of a refusal")) { try Refusal(encoded: [0x81, 0]) }
        #expect(throws: WireError.unknownKind(3000, of: "Refusal")) { try Refusal(encoded: [0xB8, 0x17]) }
    }

    /// Webhooks store their events as 32 bits. An event beyond those needs a new layout of the set.
    @Test(arguments: EventKind.allCases)
    func `every event has a bit in a webhook's set`(kind: EventKind) {
        #expect(!EventKinds(kind).subtracting([.accountCreated, .accountChanged, .channelCreated]).isEmpty)
    }
}
