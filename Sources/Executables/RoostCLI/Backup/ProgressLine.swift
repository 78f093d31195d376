import BackupRestore
import Foundation

/// Shows the progress of `roost backup` on standard error.
enum ProgressLine {
    private static let isTerminal = isatty(STDERR_FILENO) == 1
    private static let erase = Self.isTerminal ? "\r\u{1B}[K" : ""

    /// A terminal gets one line that is redrawn, and a log gets a line every five seconds.
    static func showing<Value>(
        _ progress: RestoreProgress, as title: String, _ work: () async throws -> Value
    ) async throws -> Value {
        let end = Self.isTerminal ? "" : "\n"
        Self.write("\(title)\(end)")
        // A timer of its own, because the work keeps the threads of tasks busy.
        let queue = DispatchQueue(label: "roost.progress")
        let timer = DispatchSource.makeTimerSource(queue: queue)
        let interval: DispatchTimeInterval = Self.isTerminal ? .milliseconds(250) : .seconds(5)
        timer.schedule(deadline: .now() + interval, repeating: interval)
        timer.setEventHandler { @Sendable in
            let counts = progress.counts
            let step = counts.step.isEmpty ? "" : "\(counts.step), "
            Self.write("\(title): \(step)\(counts.shardsDone)/\(counts.shards) shards, \(counts.bytes >> 20) MiB\(end)")
        }
        timer.resume()
        defer {
            timer.cancel()
            queue.sync { Self.write("") }
        }
        return try await work()
    }

    /// Prints a line that stays, above the progress.
    static func note(_ text: String) { Self.write("\(text)\n") }

    static func warn(_ text: String) { Self.note("roost: warning: \(text)") }

    /// A terminal that has hung up must not end the process before it has removed its decrypted files.
    private static func write(_ text: String) {
        try? FileHandle.standardError.write(contentsOf: Data((Self.erase + text).utf8))
    }
}
