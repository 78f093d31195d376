import ChatMachine
import ClusterModel

/// What a salvage may use besides the damaged file, and what it may do.
package struct SalvagePlan: Sendable {
    /// The rows between the file's state and the running machine's.
    package struct UnwrittenRows: Sendable {
        let batches: [QueuedRows]
        let after: LogIndex
        let through: LogIndex

        package init(_ batches: [QueuedRows], after: LogIndex, through: LogIndex) {
            (self.batches, self.after, self.through) = (batches, after, through)
        }
    }

    /// The running machine. It still knows the marks and records of the pages that it has in memory.
    let live: ShardMachine?
    let unwritten: UnwrittenRows?
    /// An operator has given up what is unreadable, so the copy is closed over it and counts as whole.
    let givesUp: Bool
    /// The running projection. It still has the file open if that was deleted or replaced.
    let projection: ShardProjection?

    package init(
        live: ShardMachine? = nil, unwritten: UnwrittenRows? = nil, givesUp: Bool = false,
        projection: ShardProjection? = nil
    ) {
        (self.live, self.unwritten, self.givesUp) = (live, unwritten, givesUp)
        self.projection = projection
    }
}

package struct SalvageResult: Sendable {
    /// What the copy lacks.
    package let gaps: FileGaps
    /// The disk has failed a read, so the next salvage may lack less.
    package let hasMetReadError: Bool
    /// The file was written after the plan was made, so the running machine could not supply records that it has.
    package let wasOvertaken: Bool
}
