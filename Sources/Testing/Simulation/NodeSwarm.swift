import ChatMachine
import Replication
import Routing

/// Bugs of whole nodes that can be planted.
package struct NodeFaults: OptionSet, Sendable, Hashable {
    package let rawValue: UInt16
    package init(rawValue: UInt16) { self.rawValue = rawValue }

    /// M16: a machine is restored without its idempotency keys.
    package static let snapshotsWithoutKeys = NodeFaults(rawValue: 1)
    /// M19: replicas answer linearizable reads from what they happen to have.
    package static let readsWithoutQuorum = NodeFaults(rawValue: 2)
    /// M20: a subscription loses its cursor when it loses its source.
    package static let forgetsCursors = NodeFaults(rawValue: 4)
    /// M21: an effect counts as delivered once it is sent.
    package static let effectsDeliveredUnheard = NodeFaults(rawValue: 8)
    /// M26: apply follows the order of a dictionary.
    package static let unorderedApply = NodeFaults(rawValue: 16)
    /// M27: only the boot counter tells an old copy of a data directory.
    package static let bootCounterOnly = NodeFaults(rawValue: 32)
    /// M28: a backup notes each shard's index while writes go on.
    package static let cutsWithoutHold = NodeFaults(rawValue: 64)
    /// M41: a page of history leaves memory before its rows are written.
    package static let evictsUnwrittenPages = NodeFaults(rawValue: 128)
    /// M32: notices that a node has missed are neither asked for nor reported.
    package static let skipsMissedNotices = NodeFaults(rawValue: 1 << 10)
    /// M33: a router sends commands again without tickets.
    package static let sendsNoTickets = NodeFaults(rawValue: 1 << 11)
    /// M34: the directory tells only the person's own shard of a deactivation, redaction or erasure.
    package static let withholdsSuspensions = NodeFaults(rawValue: 1 << 12)
    /// M35: a request of several steps returns the error of its last step.
    package static let passesOnLastError = NodeFaults(rawValue: 1 << 13)
    /// M40: a pong through a third node counts as proof of the direct link.
    package static let trustsAnyPong = NodeFaults(rawValue: 1 << 15)
    /// M29: a recovery also forces the groups that have a majority.
    package static let forcesEveryGroup = NodeFaults(rawValue: 1 << 15)
}

/// What a seed is about.
package enum NodeProfile: String, Sendable, CaseIterable {
    /// Everything together.
    case node
    /// Many readers: resumes, slow ones, sources that change.
    case delivery
    /// Effects on other shards, memberships, names.
    case effects
    /// Nodes return from snapshots of their machines.
    case rollback
    /// The load of `effects`, while a backup takes and restores points.
    case backup
    /// Two nodes are lost for good, and an operator recovers while people write.
    case recovery
    /// Every kind of command beside the clients' load.
    case commands
    /// Reactions, replies, deletions and markers on messages that most nodes have left on disk.
    case history
    /// People sign up and work through the real use cases.
    case useCases = "use-cases"
}

/// The swarm configuration of a world of whole nodes: which faults there are, how often, how small the bounds.
package struct NodeSwarm: Sendable {
    package var nodes = 3
    package var shards = 4
    package var faultyPhase = VirtualTime.seconds(10)
    package var faults: NodeFaults = []
    /// No node or link fails before this.
    var warmUp = VirtualTime.zero
    /// See `CommandLedger`.
    var countsCommands = true

    // Load.
    var users = 4
    var channels = 4
    var clients = 4
    /// Between two operations of one client, on average.
    var pauseMilliseconds = 100
    var membershipPercent = 5
    var readPercent = 10
    /// A client creates a channel or an account, with a name that others want too.
    var creationPercent = 2
    /// A command or a read of a use case fails although its shard is well.
    var interruptionPercent = 15
    /// A client says several things at once, so that one turn gathers them.
    var flurryPercent = 0
    /// A client does something to an earlier message.
    var historyPercent = 0
    var readers = 4
    var slowReadersPercent = 0
    /// Each reader, every 100 ms.
    var resumePerMille = 0

    // Disk and threads.
    var syncMicroseconds = 1_000
    var workMicroseconds = 500
    var segmentBlocks = 128
    /// All nodes, every 100 ms.
    var stallPerMille = 0

    // Network.
    var delayMilliseconds = 1
    var jitterMicroseconds = 500
    /// A message that finds its queue full.
    var dropPerMille = 0
    /// All links, every 100 ms.
    var resetPerMille = 0
    var cutPerMille = 0
    /// Each message that `LateMessages` may delay, or may repeat.
    var latePerMille = 0
    var repeatPerMille = 0
    /// See `BrokenLink`.
    var breaksLink = false

    // Processes, every 100 ms.
    var crashPerMille = 0
    var isPowerLoss = false
    var pausePerMille = 0
    /// A pause that is long enough for the peers to notice.
    var hangPerMille = 0
    /// Two voters of the shard of a person who is at work are paused.
    var outagePerMille = 0
    var clockJumpPerMille = 0
    var rollbackPerMille = 0

    /// When all is well, all nodes but the first are lost, and an operator goes on from that one. In the
    /// profile `recovery`, two nodes are lost.
    var losesMajority = false

    // Bounds of the code under test.
    var projectionMilliseconds: Int64 = 500
    var feedPageMax: UInt32 = 16
    /// Entries that a log keeps behind its checkpoint, and after how many a checkpoint is due.
    var keepEntries = 10_000
    var snapshotChunkBytes = 4_096
    /// Pages of history are tiny, and leave memory at once.
    var pagesHistory = false

    init(_ profile: NodeProfile, _ chance: inout Chance) {
        self.nodes = chance.pick([3, 3, 3, 4, 5]) ?? 3
        self.shards = chance.pick([2, 4, 4, 8]) ?? 4
        self.users = chance.number(3...6)
        self.channels = chance.number(2...6)
        self.clients = chance.number(2...6)
        self.pauseMilliseconds = chance.number(20...200)
        self.readers = chance.number(2...6)
        self.membershipPercent = chance.dimension(1...20, onPercent: 70)
        self.readPercent = chance.number(5...20)
        self.creationPercent = chance.dimension(1...5)
        self.slowReadersPercent = chance.dimension(10...50)
        self.resumePerMille = chance.dimension(2...30)
        self.syncMicroseconds = chance.pick([200, 1_000, 5_000, 20_000]) ?? 1_000
        self.workMicroseconds = chance.pick([100, 1_000, 10_000]) ?? 1_000
        self.segmentBlocks = chance.pick([64, 128, 256]) ?? 64
        self.stallPerMille = chance.dimension(5...40)
        self.delayMilliseconds = chance.pick([0, 1, 1, 5, 20]) ?? 1
        self.jitterMicroseconds = chance.pick([100, 1_000, 10_000]) ?? 1_000
        self.dropPerMille = chance.dimension(1...30)
        self.resetPerMille = chance.dimension(2...30)
        self.cutPerMille = chance.dimension(10...60)
        self.crashPerMille = chance.dimension(5...40, onPercent: 70)
        self.isPowerLoss = chance.percent(50)
        self.pausePerMille = chance.dimension(5...40)
        self.clockJumpPerMille = chance.dimension(1...10)
        self.projectionMilliseconds = Int64(chance.pick([50, 500, 2_000]) ?? 500)
        self.feedPageMax = UInt32(chance.pick([2, 16, 256]) ?? 16)
        self.keepEntries = chance.pick([5, 20, 100, 10_000]) ?? 20
        self.snapshotChunkBytes = chance.pick([512, 4_096, 65_536]) ?? 4_096
        // Not drawn: what a seed draws after it would be another.
        self.flurryPercent = self.clients % 2 == 0 ? 30 : 0
        self.faultyPhase = chance.milliseconds(6_000...(chance.percent(15) ? 30_000 : 12_000))
        self.pagesHistory = profile == .history || self.channels == 5
        switch profile {
        case .node: break
        case .useCases:
            self.nodes = chance.pick([3, 4, 5, 5, 5]) ?? 5
            self.shards = chance.pick([4, 4, 8]) ?? 4
            self.readers = 0
            self.pauseMilliseconds = chance.number(50...150)
            self.interruptionPercent = chance.dimension(1...10)
            self.outagePerMille = chance.dimension(5...20)
            self.warmUp = .seconds(3)
            self.faultyPhase = max(self.faultyPhase, .seconds(10)) + self.warmUp
            // A node whose clock is a day off refuses every token.
            self.clockJumpPerMille = 0
        case .history: self.historyPercent = 60
        case .recovery:
            self.nodes = chance.number(5...7)
            self.faultyPhase = .seconds(6)
            self.losesMajority = true
        case .commands:
            self.faultyPhase = max(self.faultyPhase, .seconds(12))
            // Some samples equal what a leader proposes by itself.
            self.countsCommands = false
            // A sample may set a retention of one day, and a jump would then expire the clients' messages.
            self.clockJumpPerMille = 0
        case .rollback: self.rollbackPerMille = chance.number(100...500)
        case .delivery:
            // Only from the fourth node on do readers lack replicas.
            self.nodes = max(self.nodes, 4)
            self.readers = chance.number(6...16)
            self.resumePerMille = max(self.resumePerMille, 5)
            self.membershipPercent = min(self.membershipPercent, 5)
            self.creationPercent = 0
        case .effects, .backup:
            self.readers = 1
            self.membershipPercent = chance.number(30...70)
            self.creationPercent = chance.number(5...20)
            self.readPercent = 5
        }
        self.latePerMille = chance.dimension(5...100, onPercent: profile == .useCases ? 80 : 50)
        self.repeatPerMille = chance.dimension(5...100)
        self.hangPerMille = chance.dimension(2...15)
    }

    var replication: ReplicationSettings {
        var settings = ReplicationSettings()
        settings.projectionMilliseconds = self.projectionMilliseconds
        // Messages wait for their transaction in half of the runs.
        settings.rowPatience.rowsMin = self.users % 2 == 0 ? 0 : 16
        settings.feedPageMax = self.feedPageMax
        settings.segmentBytes = self.segmentBlocks * NodeDisk.blockBytes
        settings.retention.keepEntries = self.keepEntries
        // Some logs let go by time as well, and leave their segments every second.
        if self.keepEntries == 20 { settings.retention.keepMilliseconds = 8_000 }
        settings.retention.checkpointEntries = self.keepEntries * 2
        settings.retention.checkpointMilliseconds = 5_000
        settings.snapshots.chunkBytes = self.snapshotChunkBytes
        settings.removal.graceMilliseconds = 3_000
        // Often, so that most of what happens finds some groups quiet.
        settings.quiescence.restTicks = self.clients % 3 == 0 ? 20 : 4
        if self.faults.contains(.readsWithoutQuorum) { settings.faults.insert(.readsWithoutQuorum) }
        if self.faults.contains(.unorderedApply) { settings.faults.insert(.unorderedApply) }
        if self.faults.contains(.cutsWithoutHold) { settings.faults.insert(.cutsWithoutHold) }
        if self.faults.contains(.evictsUnwrittenPages) { settings.faults.insert(.evictsUnwrittenPages) }
        if self.faults.contains(.withholdsSuspensions) { settings.faults.insert(.withholdsSuspensions) }
        return settings
    }

    /// Every third node keeps all history in memory, so the oracle compares the others with it.
    func paging(onNode number: Int) -> PagingSettings {
        var settings = PagingSettings()
        guard self.pagesHistory, number % 3 != 2 else { return settings }
        settings.history?.pageLength = number % 3 == 0 ? 4 : 11
        settings.history?.keepsLastDay = false
        (settings.keepMilliseconds, settings.intervalMilliseconds) = (150, 0)
        return settings
    }

    var router: RouterSettings {
        var settings = RouterSettings()
        settings.staleReservationMilliseconds = 2_000
        if self.faults.contains(.skipsMissedNotices) { settings.faults.insert(.skipsMissedNotices) }
        if self.faults.contains(.sendsNoTickets) { settings.faults.insert(.sendsNoTickets) }
        if self.faults.contains(.forgetsCursors) { settings.faults.insert(.forgetsCursors) }
        if self.faults.contains(.effectsDeliveredUnheard) { settings.faults.insert(.effectsDeliveredUnheard) }
        return settings
    }

    /// From here on nothing fails any more.
    mutating func heal() {
        self.stallPerMille = 0
        self.dropPerMille = 0
        self.resetPerMille = 0
        self.cutPerMille = 0
        self.crashPerMille = 0
        self.pausePerMille = 0
        self.hangPerMille = 0
        self.outagePerMille = 0
        self.latePerMille = 0
        self.repeatPerMille = 0
        self.clockJumpPerMille = 0
        self.rollbackPerMille = 0
        self.resumePerMille = 0
        self.slowReadersPercent = 0
    }
}
