import Foundation
import Import
import Synchronization

/// Shows an import's progress on standard error: one changing line on a terminal, else a line every few seconds.
final class ImportProgressLine: Sendable {
    private struct State {
        var shownAt: ContinuousClock.Instant?
        var isOpen = false
        var isComplete = false
        /// Recent counts of finished records, for the rate.
        var samples: [(at: ContinuousClock.Instant, done: Int)] = []
    }

    private let isTerminal = isatty(STDERR_FILENO) == 1
    private let state = Mutex(State())

    init() {
        // In a log, a line from the first moment would stay as if it were the result.
        if !self.isTerminal { self.state.withLock { $0.shownAt = .now } }
    }

    func show(_ progress: Importer.Progress) {
        let now = ContinuousClock.now
        self.state.withLock { state in
            guard !state.isComplete else { return }
            if case .messages(let done, let total) = progress, done == total { state.isComplete = true }
            let interval: Duration = self.isTerminal ? .milliseconds(250) : .seconds(5)
            if !state.isComplete, let last = state.shownAt, now - last < interval { return }
            state.shownAt = now
            let line: String
            switch progress {
            case .reading(let records): line = "reading the export: \(records) records"
            case .people(let done, let total): line = "people: \(done) of \(total)"
            case .messages(let done, let total):
                state.samples = state.samples.filter { now - $0.at < .seconds(30) } + [(now, done)]
                line = "records: \(done) of \(total) (\(100 * done / max(total, 1))%)" + Self.pace(state, total: total)
            }
            state.isOpen = self.isTerminal
            Self.write(self.isTerminal ? "\r\u{1B}[K" + line : line + "\n")
        }
    }

    func show(line: @autoclosure () -> String) {
        let now = ContinuousClock.now
        self.state.withLock { state in
            if let last = state.shownAt, now - last < (self.isTerminal ? .milliseconds(250) : .seconds(5)) { return }
            (state.shownAt, state.isOpen) = (now, self.isTerminal)
            Self.write(self.isTerminal ? "\r\u{1B}[K" + line() : line() + "\n")
        }
    }

    func say(_ line: String) {
        self.end()
        complain(line.visible)
    }

    /// Clears the line for other output.
    func end() {
        self.state.withLock { state in
            if state.isOpen { Self.write("\r\u{1B}[K") }
            state.isOpen = false
        }
    }

    private static func pace(_ state: State, total: Int) -> String {
        guard let first = state.samples.first, let last = state.samples.last, last.at - first.at > .seconds(2),
            last.done > first.done, last.done < total
        else { return "" }
        let rate = Double(last.done - first.done) / ((last.at - first.at) / .seconds(1))
        let seconds = Int(Double(total - last.done) / rate)
        return ", \(Int(rate)) a second, about \(seconds < 120 ? "\(seconds) s" : "\(seconds / 60) min") left"
    }

    private static func write(_ text: String) { FileHandle.standardError.write(Data(text.utf8)) }
}
