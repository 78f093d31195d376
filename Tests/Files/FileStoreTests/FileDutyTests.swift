import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Placement
import Routing
import Synchronization
import Telemetry
import Testing

@testable import ChatMachine
@testable import FileStore
@testable import Replication

@Suite(.serialized) struct FileDutyTests {
    private let alice = Principal(user: UserID(high: 1, low: 1), role: .member, session: SessionID(high: 1, low: 1))
    private let channel = ChannelID(high: 5, low: 1)

    /// Says what the test has told it, in order, and then that every file is clean.
    private final class Inspector: FileInspecting {
        private let answers: Mutex<[Result<FileFinding, InspectionFailure>]>
        private let seen = Mutex<[FileID]>([])

        init(_ answers: [Result<FileFinding, InspectionFailure>]) { self.answers = Mutex(answers) }
        var files: [FileID] { self.seen.withLock { $0 } }

        func inspect(_ file: FileRecord, _ pieces: [FilePiece]) async throws(InspectionFailure) -> FileFinding {
            self.seen.withLock { $0.append(file.id) }
            let answer = self.answers.withLock { $0.isEmpty ? .success(.clean(CleanFile())) : $0.removeFirst() }
            return try answer.get()
        }
    }

    private func withNode(
        _ answers: [Result<FileFinding, InspectionFailure>],
        _ body: (SingleNode, ShardRouter, Inspector) async throws -> Void
    ) async throws {
        let inspector = Inspector(answers)
        let node = try await SingleNode(duty: FileDuty(inspector: inspector))
        _ = try await node.router.perform(
            CreateNamedChannel(
                NewChannel(id: self.channel, name: "garden", folded: "garden", type: .public, topic: ""), by: self.alice
            ))
        try await body(node, node.router, inspector)
        try await node.finish()
    }

    private func piece(_ number: UInt16, _ byte: UInt64) -> FilePiece {
        let chunk = FileChunk(digest: Digest(words: (byte, 0, 0, 0)), size: 10)
        return FilePiece(number: number, tag: [UInt8](repeating: 1, count: 16), chunks: [chunk])
    }

    /// A complete file of two pieces.
    private func upload(_ number: UInt64, at router: ShardRouter) async throws -> FileID {
        let shard = router.shard(of: self.channel)
        let id = FileID(high: number, low: UInt64(shard.rawValue))
        let record = FileRecord(
            id: id, home: .channel(self.channel), uploader: self.alice.user, createdAt: .zero, name: "a.png",
            contentType: "image/png", size: 20)
        _ = try await router.perform(CreateFile(record, quota: nil, by: self.alice))
        for number in 1...2 as ClosedRange<UInt16> {
            _ = try await router.perform(PutFilePiece(id, self.piece(number, UInt64(number)), by: self.alice))
        }
        _ = try await router.perform(
            CompleteFile(id, pieces: nil, contentType: "image/png", picture: nil, by: self.alice))
        return id
    }

    private func file(_ id: FileID, at router: ShardRouter) async -> (file: FileRecord, pieces: [FilePiece])? {
        try? await router.answer(GetFilePieces(id, for: nil))
    }

    private func isScannerDown(_ router: ShardRouter) async -> Bool? {
        await router.dutyMetrics().first { $0.name == "roost_files_scanner_down" }.map { $0.value == 1 }
    }

    @Test func `a file is clean within half a second, with what has changed of it`() async throws {
        var clean = CleanFile()
        clean.changed = [self.piece(2, 9)]
        clean.sha256 = Digest(words: (8, 8, 8, 8))
        clean.preview = FilePreview(
            contentType: "image/jpeg", picture: PictureSize(width: 3, height: 2), chunks: self.piece(1, 7).chunks)
        try await self.withNode([.success(.clean(clean))]) { node, router, inspector in
            let id = try await self.upload(1, at: router)
            #expect(await node.eventually { await self.file(id, at: router)?.file.state == .clean })
            let found = try #require(await self.file(id, at: router))
            #expect(found.file.preview == clean.preview && found.file.sha256 == clean.sha256)
            #expect(found.pieces == [self.piece(1, 1), self.piece(2, 9)])
            #expect(inspector.files == [id])
        }
    }

    @Test func `what was found stands in the audit log`() async throws {
        try await self.withNode([.success(.infected(signature: "Worm-7"))]) { node, router, _ in
            let id = try await self.upload(1, at: router)
            #expect(await node.eventually { await self.file(id, at: router)?.file.state == .infected })
            let host = router.host
            let account = AccountRecord(
                id: self.alice.user, username: "alice", displayName: "Alice", avatar: nil, role: .admin,
                deactivatedAt: nil, version: 0)
            // On one node nobody has another state to compare with.
            try await host.loop.submit { host.replicas[0]?.machine.directory.set(account, listing: nil) }.get()
            let filter = AuditFilter(action: "file.infected")
            func entries() async -> [AuditEntry] {
                guard
                    case .audit(let entries, _)? = try? await router.ask(
                        ListAudit(filter, before: nil, limit: 5, by: self.alice), consistency: .linearizable)
                else { return [] }
                return entries
            }
            #expect(await node.eventually { await !entries().isEmpty })
            let note = try #require(await entries().first?.note)
            #expect(note.target == "\(id)" && note.actor == nil)
            #expect(note.details.first == AuditDetail(name: "signature", value: "Worm-7"))
        }
    }

    @Test func `without the scanner files wait, and with it they go on`() async throws {
        try await self.withNode([.failure(.scanner("It is gone."))]) { node, router, inspector in
            node.stopClock()
            let first = try await self.upload(1, at: router)
            #expect(await node.eventually { await self.isScannerDown(router) == true })
            #expect(await node.eventually { inspector.files == [first] })
            let second = try await self.upload(2, at: router)
            try await Task.sleep(for: .milliseconds(300))
            #expect(inspector.files == [first])
            #expect(await self.file(second, at: router)?.file.state == .scanning)
            #expect(await self.isScannerDown(router) == true)
            node.leap(milliseconds: 1_000)
            for id in [first, second] {
                #expect(await node.eventually { await self.file(id, at: router)?.file.state == .clean })
            }
            #expect(await node.eventually { await self.isScannerDown(router) == false })
        }
    }

    @Test func `one file that can not be read keeps no other waiting`() async throws {
        let failure = InspectionFailure.bytes(.unavailable(retryAfterSeconds: 1))
        try await self.withNode([.failure(failure)]) { node, router, inspector in
            let first = try await self.upload(1, at: router)
            #expect(await node.eventually { inspector.files == [first] })
            let second = try await self.upload(2, at: router)
            #expect(await node.eventually { await self.file(second, at: router)?.file.state == .clean })
            node.leap(milliseconds: 1_000)
            #expect(await node.eventually { await self.file(first, at: router)?.file.state == .clean })
        }
    }

    /// A leap that comes before the duty has noted a refusal does not shorten the pause after it, so one may not suffice.
    private func leap(_ node: SingleNode, untilScanned count: Int, by inspector: Inspector) async -> Bool {
        for _ in 0..<3 {
            node.leap(milliseconds: 60_000)
            let isScanned = await node.eventually { inspector.files.count >= count }
            if isScanned { return true }
        }
        return false
    }

    @Test func `a file that the scanner refuses is given up, and an administrator has it tried again`() async throws {
        let refusals = Array(
            repeating: Result<FileFinding, InspectionFailure>.failure(.refused("Odd.")), count: FileDuty.refusalsMax)
        try await self.withNode(refusals) { node, router, inspector in
            let first = try await self.upload(1, at: router)
            #expect(await node.eventually { inspector.files == [first] })
            for count in 2...FileDuty.refusalsMax {
                #expect(await self.leap(node, untilScanned: count, by: inspector))
            }
            #expect(await node.eventually { await self.file(first, at: router)?.file.state == .unscanned })
            #expect(await self.isScannerDown(router) == false)
            let admin = Principal(user: self.alice.user, role: .admin, session: self.alice.session)
            _ = try await router.perform(RescanFile(first, by: admin))
            #expect(await node.eventually { await self.file(first, at: router)?.file.state == .clean })
        }
    }

    @Test func `nothing is kept of a file that was removed`() async throws {
        let failure = InspectionFailure.bytes(.unavailable(retryAfterSeconds: 1))
        try await self.withNode([]) { node, router, _ in
            node.stopClock()
            let duty = FileDuty(inspector: Inspector([.failure(failure)]))
            let shard = router.shard(of: self.channel)
            // The node's own duty settles it at once, so this one is told of a file that it alone knows.
            let file = FileID(high: 9, low: UInt64(shard.rawValue))
            func attempts() async throws -> Int {
                try await router.loop.submit {
                    duty.look(at: shard, for: router)
                    return duty.attempts.count
                }.get()
            }
            try await router.loop.submit {
                duty.attempts[file] = FileDuty.Attempts(pause: GrowingPause(router.now))
                duty.attempts[file]?.pause.grow(at: router.now)
            }.get()
            #expect(try await attempts() == 1)
            node.leap(milliseconds: 2_000)
            #expect(try await attempts() == 0)
        }
    }

    @Test func `pauses grow to a minute`() {
        var now = Timestamp(milliseconds: 0)
        var pause = GrowingPause(now)
        var lengths: [Int64] = []
        for _ in 0..<8 {
            pause.grow(at: now)
            pause.grow(at: now)
            lengths.append(pause.end.milliseconds - now.milliseconds)
            now = pause.end
        }
        #expect(lengths == [1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 60_000, 60_000])
    }
}
