import ChatService
import ClusterModel
import Logging
import Routing
import UseCases

extension ClusterNode {
    /// The directory's leader finishes erasures whose request was cut off. Runs until it is cancelled.
    func sweepReports(every interval: Duration, _ actions: ChatActions, logger: Logger) async {
        var swept: UInt64?
        while (try? await PollTimer.wait(every: interval)) != nil {
            guard await self.router.leader(of: .directory) == self.router.nodeID else { continue }
            do {
                swept = try await actions.sweepReports(after: swept)
            } catch {
                logger.notice(
                    "Cannot delete the reports of erased messages; will retry", metadata: ["error": "\(error)"])
            }
        }
    }
}
