import ChatMachine
import ClusterModel

/// The members' reports, and the step that follows from them. Pure.
///
/// Only voters decide. A learner that answers is checked against them, and one that is down holds nothing up.
package struct ScrubTally: Sendable {
    private let voters: [NodeID]
    private let reports: [NodeID: ScrubReport]

    package init(voters: [NodeID], reports: [NodeID: ScrubReport]) {
        self.voters = voters
        self.reports = reports
    }

    private var votes: [ScrubReport] { self.voters.compactMap { self.reports[$0] } }

    /// A voter that is down takes part when it returns and applies the entry.
    package var mayBegin: Bool { self.votes.count > self.voters.count / 2 && !self.votes.contains(.busy) }
    package var isReading: Bool { self.reports.values.contains(.running) }

    /// - Returns: nil while the running scrub must wait.
    package var verdict: Scrub.Step? {
        guard !self.isReading, !self.votes.contains(.busy) else { return nil }
        let digests: [[UInt8]] = self.votes.compactMap { if case .digest(let digest) = $0 { digest } else { nil } }
        let majority: [UInt8]? = digests.first { digest in digests.count { $0 == digest } > self.voters.count / 2 }
        if let majority {
            let outliers: [NodeID] = self.reports.compactMap { node, report in
                if case .digest(let digest) = report, digest != majority { node } else { nil }
            }
            if !outliers.isEmpty { return .repair(outliers: outliers.sorted()) }
        }
        if self.reports.values.contains(.repaired) { return .repair(outliers: []) }
        if self.votes.contains(.idle) { return .begin }
        // That replica has not yet heard of the intact one, which will repair it.
        if self.votes.contains(.damaged), !digests.isEmpty { return nil }
        // "Ok" is a claim about every voter.
        guard self.votes.count == self.voters.count else { return nil }
        return majority != nil ? .agree : .conflict
    }
}
