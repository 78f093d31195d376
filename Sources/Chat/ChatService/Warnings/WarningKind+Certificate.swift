import ChatModel
import ClusterModel

extension WarningKind {
    /// Renewal is due with a third of the lifetime left, so a short-lived certificate warns only after that.
    package init?(certificateFrom start: Timestamp, to end: Timestamp, at now: Timestamp) {
        let limit = min(14 * 86_400_000, (end.milliseconds - start.milliseconds) / 4)
        let left = end.milliseconds - now.milliseconds
        guard left < limit else { return nil }
        self = left < limit / 2 ? .certificateCritical : .certificateExpiring
    }
}
