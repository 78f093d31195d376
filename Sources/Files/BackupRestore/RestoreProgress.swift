import Synchronization

/// How far a restore or a verification is. Any thread may read it.
package final class RestoreProgress: Sendable {
    /// Of the current step.
    package struct Counts: Hashable, Sendable {
        /// Empty if the work has only one step.
        package var step = ""
        package var shards = 0
        package var shardsDone = 0
        package var files = 0
        /// Of bases, log entries and chunks.
        package var bytes = 0
    }

    private let state = Mutex(Counts())

    package init() {}

    package var counts: Counts { self.state.withLock { $0 } }

    func update(_ change: (inout Counts) -> Void) { self.state.withLock { change(&$0) } }
}
