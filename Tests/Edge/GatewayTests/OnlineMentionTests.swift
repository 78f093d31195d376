import ChatModel
import ClientProtocol
import ClusterModel
import Synchronization
import Testing
import UseCases

@Suite struct OnlineMentionTests {
    /// What `@here` comes to in a channel of 3,000, and who is online there, by id.
    private func here(
        onlineEvery step: Int, findsOnline: Bool = true, role: Role = .member, answers: Int = .max
    ) async throws -> (Broadcast?, [UserID]) {
        let service = FakeChatService()
        service.state.withLock { $0.answersLeft = answers }
        let members = (1...3_000).map { service.addUser("p\($0)") }.sorted()
        let online = stride(from: step - 1, to: members.count, by: step).map { members[$0] }
        for user in online { service.people.devicesChanged(of: user, lane: 0, .online) }
        let draft = MessageDraft(
            channel: service.addChannel("all", of: members),
            content: MessageContent(text: "@here Lunch", clientID: nil, thread: nil))
        let author = Principal(user: members[0], role: role, session: SessionID(high: 1, low: 1))
        let named = try await MessageChanges(service).addressed(draft, by: author, findsOnline: findsOnline)
        return (named.content.broadcast, online)
    }

    @Test func `online members are found on every page of a large channel`() async throws {
        let (broadcast, online) = try await self.here(onlineEvery: 500)
        #expect(online.count == 6 && broadcast == .here(online))
    }

    @Test func `no more are mentioned than a message can hold`() async throws {
        let (broadcast, online) = try await self.here(onlineEvery: 2)
        #expect(broadcast == .here(Array(online.prefix(MessageContent.onlineMax))))
    }

    @Test func `a failure keeps the pages before it, and is an error without any`() async throws {
        let (broadcast, online) = try await self.here(onlineEvery: 500, answers: 2)
        #expect(broadcast == .here(Array(online.prefix(4))))
        await #expect(throws: (any Error).self) { try await self.here(onlineEvery: 500, answers: 0) }
    }

    @Test func `nobody is looked up for a guest`() async throws {
        #expect(try await self.here(onlineEvery: 500, role: .guest, answers: 0).0 == .here([]))
    }

    @Test func `a text that is not posted now lists nobody`() async throws {
        #expect(try await self.here(onlineEvery: 500, findsOnline: false).0 == .here([]))
    }
}
