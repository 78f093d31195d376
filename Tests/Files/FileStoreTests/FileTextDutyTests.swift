import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Routing
import Synchronization
import Testing

@testable import FileStore

@Suite(.serialized) struct FileTextDutyTests {
    private let alice = Principal(user: UserID(high: 1, low: 1), role: .member, session: SessionID(high: 1, low: 1))
    private let channel = ChannelID(high: 5, low: 1)

    /// Answers by the file's name.
    private final class Extractor: TextExtracting {
        let isRepaired = Atomic(false)
        let calls = Mutex<[String: Int]>([:])

        func text(
            of file: FileRecord, _ source: FileText.Source, _ pieces: [FilePiece]
        ) async throws(ServiceError) -> ExtractedText {
            self.calls.withLock { $0[file.name, default: 0] += 1 }
            let isRepaired = self.isRepaired.load(ordering: .relaxed)
            switch file.name {
            case "crash": return .interrupted(reason: "signal 11")
            case "lost" where !isRepaired: throw .unavailable(retryAfterSeconds: 1)
            case "pdf" where !isRepaired: return .noProgram(reason: "not installed")
            default: return .text("words")
            }
        }
    }

    private func post(_ number: UInt64, _ name: String, at router: ShardRouter) async throws -> FileID {
        let id = FileID(high: number, low: UInt64(router.shard(of: self.channel).rawValue))
        let type = name == "pdf" ? "application/pdf" : "text/plain"
        let record = FileRecord(
            id: id, home: .channel(self.channel), uploader: self.alice.user, createdAt: .zero, name: name,
            contentType: type, size: 10)
        let piece = FilePiece(
            number: 1, tag: [UInt8](repeating: 1, count: 16), chunks: [FileChunk(digest: .zero, size: 10)])
        _ = try await router.perform(CreateFile(record, by: self.alice))
        _ = try await router.perform(PutFilePiece(id, piece, by: self.alice))
        _ = try await router.perform(CompleteFile(id, contentType: type, by: self.alice))
        _ = try await router.perform(SettleFile(id, .clean))
        let content = MessageContent(text: "", clientID: nil, thread: nil, files: [AttachedFile(id)])
        _ = try await router.perform(PostMessage(self.channel, content, by: self.alice))
        return id
    }

    @Test func `a file that fails holds up no other, and only its own fault is final`() async throws {
        let extractor = Extractor()
        let node = try await SingleNode(duty: FileTextDuty(extractor: extractor))
        let garden = NewChannel(id: self.channel, name: "garden", folded: "garden", type: .public, topic: "")
        _ = try await node.router.perform(CreateNamedChannel(garden, by: self.alice))
        var files: [FileID] = []
        for (number, name) in ["good", "crash", "lost", "pdf"].enumerated() {
            files.append(try await self.post(UInt64(number + 1), name, at: node.router))
        }
        func reaches(_ wanted: [FileText?]) async -> Bool {
            await node.eventually {
                node.leap(milliseconds: 1_000)
                var texts: [FileText?] = []
                for file in files { texts.append(try? await node.router.answer(GetFile(file, for: nil)).text) }
                return texts == wanted
            }
        }
        #expect(await reaches([.stored, .absent, nil, nil]))
        extractor.isRepaired.store(true, ordering: .relaxed)
        node.leap(milliseconds: 3_600_000)
        #expect(await reaches([.stored, .absent, .stored, .stored]))
        #expect(extractor.calls.withLock { [$0["good"], $0["crash"]] } == [1, FileTextDuty.interruptionsMax])
        try await node.finish()
    }
}
