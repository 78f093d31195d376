import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import JSON
import Logging
import UseCases

// Whether the provider's requests get through. The directory has the record, so every node reports the same.

extension SCIMServer {
    /// For `/ready`: `ok`, `off`, or why people who leave are no longer deactivated.
    package static func condition(in accounts: AccountTable, at now: Timestamp) -> String {
        let activity = accounts.scimActivity
        guard let stop = activity.stop(at: now) else { return accounts.hasSCIMToken ? "ok" : "off" }
        var parts = stop == .tokenLost ? ["the token was revoked without an administrator's doing"] : []
        if let refused = activity.lastRefusedAt {
            parts.append("a revoked token is still being presented, last at \(CalendarTime(refused).text)")
        }
        parts.append(
            "last accepted request: \(activity.lastAcceptedAt.map { CalendarTime($0).text } ?? "none recorded")")
        return "stopped: " + parts.joined(separator: "; ")
    }

    /// Anybody can send a token, so only the current one and revoked ones reach the log.
    func note(requestWith digest: Digest, accepted: Bool) async {
        let activity = self.actions.chat.directory.accounts.scimActivity
        guard self.actions.hasFifthVersion, accepted || activity.revoked.contains(digest),
            activity.isNews(accepted: accepted, at: self.actions.now())
        else { return }
        if !accepted {
            self.logger.warning("A revoked SCIM token is still being presented, so leavers are not deactivated")
        }
        do {
            try await self.actions.perform(NoteSCIMRequest(token: digest))
        } catch {
            // The request must not fail for it. The next one tries again.
            self.logger.notice("The time of a SCIM request was not recorded", metadata: ["error": "\(error)"])
        }
    }
}
