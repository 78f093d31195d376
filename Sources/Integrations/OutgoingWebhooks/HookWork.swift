import ChatModel
import ClusterModel

/// What a leader remembers of one shard's webhooks beyond what the log knows.
struct HookWork {
    /// What one errand is about.
    enum Subject: Hashable {
        /// New events of a channel.
        case channel(ChannelID)
        /// One event that has failed before.
        case event(MessageID)
    }
    struct Errand: Hashable {
        let hook: HookID
        let subject: Subject
    }
    struct Place: Hashable {
        let hook: HookID
        let channel: ChannelID
    }

    /// Tells one leadership from the next.
    let life: UInt64
    var busy: Set<Errand> = []
    /// The first event that was not tried yet, where the log does not know it.
    var positions: [Place: UInt64] = [:]
    /// Of subscriptions, while first attempts are in flight.
    var windows: [Place: EventWindow] = [:]
    private var reports: [HookReport] = []
    private var isReporting = false

    /// Reports in one command, which stays below the limit of a log entry with the longest answers.
    private static let reportsEach = 200
    /// Nothing is posted while so many wait for the log.
    static let reportsMax = 1_000

    init(life: UInt64) { self.life = life }

    var hasReports: Bool { !self.reports.isEmpty }
    var fillsCommand: Bool { self.reports.count >= Self.reportsEach }
    var isFull: Bool { self.reports.count >= Self.reportsMax }

    /// The first event that this leader has not started, if that is beyond what the log knows.
    func next(at place: Place) -> UInt64? { self.windows[place].map { $0.last + 1 } ?? self.positions[place] }

    mutating func take(_ report: HookReport) {
        if let through = report.through {
            self.positions[Place(hook: report.hook, channel: report.channel)] = through + 1
        }
        self.reports.append(report)
    }

    /// - Returns: false while a report is on its way: what is new waits for the next.
    mutating func beginReport() -> Bool {
        defer { self.isReporting = true }
        return !self.isReporting
    }

    /// Takes out what fits into one command, one report for each webhook and channel.
    mutating func nextReports() -> [HookReport] {
        let taken = self.reports.prefix(Self.reportsEach)
        self.reports.removeFirst(taken.count)
        var merged: [HookReport] = []
        var places: [Place: Int] = [:]
        for report in taken {
            let place = Place(hook: report.hook, channel: report.channel)
            guard let index = places[place] else {
                places[place] = merged.count
                merged.append(report)
                continue
            }
            merged[index] = HookReport(
                hook: report.hook, channel: report.channel, through: report.through ?? merged[index].through,
                deliveries: merged[index].deliveries + report.deliveries)
        }
        return merged
    }

    /// The log did not take them; they go first the next time.
    mutating func putBack(_ reports: [HookReport]) { self.reports.insert(contentsOf: reports, at: 0) }

    /// The log has them.
    mutating func reported(_ reports: [HookReport]) {
        self.isReporting = false
        for report in reports {
            let place = Place(hook: report.hook, channel: report.channel)
            if let through = report.through, self.positions[place] == through + 1 { self.positions[place] = nil }
            for delivery in report.deliveries {
                self.busy.remove(Errand(hook: report.hook, subject: .event(delivery.event)))
            }
        }
    }
}
