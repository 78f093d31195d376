import ChatModel
import ChatService
import NIOPosix

/// Makes small pictures of files, each in a process of its own.
struct PreviewMaker: Sendable {
    struct Preview: Sendable {
        let kind: FileKind
        let bytes: [UInt8]
    }

    /// What starts the process; another one is for tests.
    var plan: @Sendable (PreviewProgram.Source) -> PreviewProcess.Plan = {
        PreviewProcess.Plan(arguments: $0.arguments)
    }

    var sandbox = PreviewSandbox()

    /// The process has all of it in memory. Larger pictures are shown as they are.
    static let fileBytesMax: UInt64 = 64 << 20
    static let pixelsMax: UInt64 = 100_000_000

    /// Both bound how many there are at a time: a decoder may take a gigabyte and a processor.
    private static let turns = Turns(2)
    private static let threads = {
        let pool = NIOThreadPool(numberOfThreads: 2)
        pool.start()
        return pool
    }()

    private static func source(of contentType: String) -> PreviewProgram.Source? {
        switch contentType {
        case "image/png", "image/jpeg", "image/gif", "image/bmp", "image/webp": .picture
        case "application/pdf": .document
        default: nil
        }
    }

    /// nil where none can be made, for whatever reason.
    func preview(of file: FileRecord, _ bytes: FileBytes) async throws(ServiceError) -> Preview? {
        guard let source = Self.source(of: file.contentType), bytes.size <= Self.fileBytesMax else { return nil }
        if let size = file.picture, UInt64(size.width) * UInt64(size.height) > Self.pixelsMax { return nil }
        self.sandbox.reportGaps(for: source)
        await Self.turns.take()
        let outcome: PreviewProcess.Outcome
        do throws(ServiceError) {
            outcome = try await Self.run(self.plan(source), bytes)
        } catch {
            await Self.turns.giveBack()
            throw error
        }
        await Self.turns.giveBack()
        guard case .made(let preview) = outcome else { return nil }
        let kind = FileKind.of(firstBytes: preview, name: "")
        // Whatever went wrong in there, only a picture comes out.
        guard ["image/jpeg", "image/png"].contains(kind.contentType), kind.picture != nil else { return nil }
        return Preview(kind: kind, bytes: preview)
    }

    static func run(
        _ plan: PreviewProcess.Plan, _ bytes: FileBytes
    ) async throws(ServiceError) -> PreviewProcess.Outcome {
        var bytes = bytes
        let process = PreviewProcess(plan)
        await self.blocking { process.start() }
        for index in bytes.chunks.indices {
            let chunk: [UInt8]
            do throws(ServiceError) {
                chunk = try await bytes.chunk(index)
            } catch {
                await self.blocking { process.abandon() }
                throw error
            }
            guard await self.blocking({ process.send(chunk) }) else { break }
        }
        return await self.blocking { process.finish() }
    }

    private static func blocking<Value: Sendable>(_ work: @escaping @Sendable () -> Value) async -> Value {
        do {
            return try await self.threads.runIfActive(work)
        } catch {
            preconditionFailure("the threads for previews have ended: \(error)")
        }
    }
}

/// Lets a number of tasks in at a time, the others in order.
actor Turns {
    private var free: Int
    private var waiting: [CheckedContinuation<Void, Never>] = []

    init(_ count: Int) { self.free = count }

    func take() async {
        guard self.free == 0 else { return self.free -= 1 }
        await withCheckedContinuation { self.waiting.append($0) }
    }

    func giveBack() {
        guard !self.waiting.isEmpty else { return self.free += 1 }
        self.waiting.removeFirst().resume()
    }
}
