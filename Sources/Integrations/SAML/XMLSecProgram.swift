import CSAML
import Foundation
import Glibc
import Semaphores
import SignOn

/// Runs `xmlsec1`, a few processes at a time. Its input and output are files in memory, so nothing reaches the disk.
actor XMLSecProgram {
    /// Where the program finds the `input` and `extra` bytes of `run`. Not all versions read `-` as standard input.
    static let inputPath = "/proc/self/fd/0"
    static let extraPath = "/proc/self/fd/3"

    /// nil if `xmlsec1` is not on the `PATH`.
    static let shared = XMLSecProgram()

    private static let maxRunning = 2
    private static let maxWaiting = 128
    private static let maxOutputBytes = 2 << 20
    private static let timeout = Duration.seconds(10)

    private let path: String
    private var knownVersion: String?
    private let turns = AsyncSemaphore(limit: XMLSecProgram.maxRunning)

    private init?() {
        let folders = (ProcessInfo.processInfo.environment["PATH"] ?? "/usr/local/bin:/usr/bin").split(separator: ":")
        let paths = folders.filter { $0.hasPrefix("/") }.map { "\($0)/xmlsec1" }
        guard let path = paths.first(where: { access($0, X_OK) == 0 }) else { return nil }
        self.path = path
    }

    /// Such as `xmlsec1 1.2.37 (openssl)`. The first call shows that the program runs.
    func version() async throws(SignOnError) -> String {
        if let version = self.knownVersion { return version }
        guard let output = try await self.run(["--version"]) else { throw .unavailable("xmlsec1 --version failed") }
        let version = String(decoding: output.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
        self.knownVersion = version
        return version
    }

    /// Returns the standard output, or nil if the program reports a failure.
    func run(_ arguments: [String], input: [UInt8] = [], extra: [UInt8] = []) async throws(SignOnError) -> [UInt8]? {
        guard await self.turns.acquire(waitingMax: Self.maxWaiting) else {
            throw .unavailable("too many signatures wait to be verified")
        }
        defer { self.turns.release() }
        let (input, output, extra) = (try MemoryFile(input), try MemoryFile([]), try MemoryFile(extra))
        let process = try self.spawn(arguments, input: input, output: output, extra: extra)
        // An unstructured task is not cancelled with the request, so the process is always reaped.
        let status = await Task { await Self.wait(for: process) }.value
        guard let status, status & 0x7F == 0 else { throw .unavailable("xmlsec1 crashed or timed out") }
        return status == 0 ? try output.contents(limit: Self.maxOutputBytes) : nil
    }

    private nonisolated func spawn(
        _ arguments: [String], input: MemoryFile, output: MemoryFile, extra: MemoryFile
    ) throws(SignOnError) -> pid_t {
        let words = ([self.path] + arguments).map { strdup($0) } + [nil]
        defer { for word in words { free(word) } }
        var process: pid_t = 0
        let code = withExtendedLifetime((input, extra)) {
            roost_spawn_with_files(self.path, words, input.descriptor, output.descriptor, extra.descriptor, &process)
        }
        guard code == 0 else { throw .unavailable("cannot run \(self.path): \(String(cString: strerror(code)))") }
        return process
    }

    private static func wait(for process: pid_t) async -> CInt? {
        let deadline = ContinuousClock.now + self.timeout
        var status: CInt = 0
        while true {
            let ended = waitpid(process, &status, WNOHANG)
            if ended != 0 { return ended == process ? status : nil }
            if ContinuousClock.now > deadline { kill(process, SIGKILL) }
            try? await Task.sleep(for: .milliseconds(5))
        }
    }
}

private final class MemoryFile: Sendable {
    let descriptor: CInt

    init(_ bytes: [UInt8]) throws(SignOnError) {
        self.descriptor = roost_memory_file()
        guard self.descriptor >= 0, pwrite(self.descriptor, bytes, bytes.count, 0) == bytes.count else {
            throw .unavailable("cannot create a file in memory: \(String(cString: strerror(errno)))")
        }
    }

    deinit { if self.descriptor >= 0 { close(self.descriptor) } }

    func contents(limit: Int) throws(SignOnError) -> [UInt8] {
        let size = Int(lseek(self.descriptor, 0, SEEK_END))
        guard (0...limit).contains(size) else { throw .invalid("the signed XML is too large") }
        var bytes = [UInt8](repeating: 0, count: size)
        guard pread(self.descriptor, &bytes, size, 0) == size else {
            throw .unavailable("cannot read xmlsec1's output")
        }
        return bytes
    }
}
