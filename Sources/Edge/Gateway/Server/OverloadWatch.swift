/// Decides when a node counts as overloaded, and when to log it. Pure.
package struct OverloadWatch: Sendable {
    /// What a node did in about a second.
    package struct Sample: Sendable {
        package var length: Duration
        package var requests: RequestTally
        /// The replication thread had to wait for a core.
        package var lacksProcessors: Bool = false
        /// The part of its cores that the process used, from 0 to 1.
        package var processorUse: Double = 0
        package var refusedReads: Bool = false

        package init(length: Duration, requests: RequestTally) {
            self.length = length
            self.requests = requests
        }

        /// Threads also wait for a core at half load. That counts only if the cores are used up, or requests pile up.
        var isBusy: Bool {
            let isSaturated = self.processorUse > 0.9 || self.requests.time >= self.length * 4
            return self.refusedReads || (self.lacksProcessors && isSaturated)
        }
    }

    package enum Report: Sendable, Equatable {
        case overloaded
        case recovered
    }

    private static let samplesMax: Int = 10
    private static let beginsAt: Int = 7
    /// A poller's bursts get others refused, although the node is idle between them.
    private static let refusingBeginsAt: Int = 3
    private static let endsAt: Int = 3
    private static let reportInterval: Duration = .seconds(60)

    private var samples: [Sample] = []
    private var sinceReport: Duration = Self.reportInterval
    private var isReported: Bool = false
    package private(set) var isOverloaded: Bool = false

    package init() {}

    /// Those of the last ten seconds.
    package var requests: RequestTally { self.samples.reduce(into: RequestTally()) { $0.add($1.requests) } }

    /// - Returns: what to log.
    package mutating func take(_ sample: Sample) -> Report? {
        self.samples = Array((self.samples + [sample]).suffix(Self.samplesMax))
        self.sinceReport += sample.length
        let busy = self.samples.count { $0.isBusy }
        let refusing = self.samples.count { $0.refusedReads }
        self.isOverloaded =
            self.isOverloaded
            ? busy > Self.endsAt || refusing > 1 : busy >= Self.beginsAt || refusing >= Self.refusingBeginsAt
        if self.isOverloaded, self.sinceReport >= Self.reportInterval {
            (self.sinceReport, self.isReported) = (.zero, true)
            return .overloaded
        }
        guard self.isReported, !self.isOverloaded else { return nil }
        self.isReported = false
        return .recovered
    }
}
