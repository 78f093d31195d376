import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Logging
import Mail
import Routing

/// Reads the status once a minute for an operator who does not. The directory's leader notifies the administrators.
struct FaultWatch: Sendable {
    /// Frequent sign-ins with a wrong password could get the mail account locked.
    private static let mailProbeMinutes: Int = 5

    let context: NodeContext
    let service: NodeService
    let router: ShardRouter
    private let began: ContinuousClock.Instant = .now

    /// Runs until it is cancelled.
    func run() async {
        let minute = Duration.milliseconds(self.context.noticeRule.minuteMilliseconds)
        async let mail: Void = self.repeating(every: minute * Self.mailProbeMinutes) {
            try await self.service.mailer?.recheck(caFile: self.context.settings.caFile, post: MailOAuth.post)
        }
        await self.repeating(every: minute) { try await self.poll() }
        await mail
    }

    private func repeating(every interval: Duration, _ work: @Sendable () async throws -> Void) async {
        while (try? await PollTimer.wait(every: interval)) != nil {
            do {
                try await work()
            } catch ServiceError.refused(.conflict) {
                // Another leader was faster, or there is no administrator yet.
            } catch {
                self.context.logger.notice("Cannot check or report faults; will retry", metadata: ["error": "\(error)"])
            }
        }
    }

    private func poll() async throws {
        let leads = await self.router.leader(of: .directory) == self.router.nodeID
        guard leads || self.service.warningMetric.isWanted else { return }
        let warnings = await self.service.clusterStatus().warnings
        guard leads, self.router.directory.registry.activeVersion >= PutFaultLedger.introducedIn else { return }
        let ledger = try await self.router.answer(GetFaultLedger(), consistency: .local)
        guard
            let change = self.context.noticeRule.change(
                to: ledger, for: warnings, at: .wallClock, uptime: .now - self.began)
        else { return }
        try await self.router.perform(change)
        guard change.notifies else { return }
        // The fault may have ended when somebody follows the notice.
        let present = warnings.filter { $0.kind.severity != .info }.prefix(20).map {
            "\($0.kind.rawValue): \($0.summary)"
        }
        self.context.logger.warning(
            "Notified the administrators", metadata: ["warnings": "\(present.joined(separator: "; "))"])
    }
}
