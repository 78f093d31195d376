import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Identity

extension ChatActions {
    /// Replaces the signing keys, and returns when the nodes that respond sign with the new ones.
    ///
    /// - Parameter now: ends all old keys at once, and with them every session.
    /// - Returns: the id of the new token key.
    package func rotateKeys(now: Bool, by actor: Principal) async throws -> String {
        guard self.hasFifthVersion else {
            throw Problem(.unsupportedVersion, detail: "Rotating keys requires 'roost ctl upgrade finalize'.")
        }
        let secrets = ClusterSecrets.generate()
        let id: String = secrets.tokenKeyID
        if !now {
            try await self.performRepeatedly(RotateKeys(.announce, secrets, by: actor))
            try await self.awaitNodes { $0.newestKeyID == id }
        }
        do {
            try await self.performRepeatedly(RotateKeys(now ? .replaceAll : .activate, secrets, by: actor))
        } catch let problem as Problem where problem.code == .conflict {
            throw Problem(.conflict, detail: "Another rotation has overtaken this one. Try again.")
        }
        try await self.awaitNodes { $0.signingKeyID == id }
        return id
    }

    /// A node that is seconds behind the directory must not hold up a rotation. It follows when it has caught up.
    private func awaitNodes(toHold isHeld: (NodeKeys) -> Bool) async throws {
        let deadline: Duration = self.runtime.uptime + .seconds(3)
        while await !self.chat.clusterStatus().nodes.compactMap(\.keys).allSatisfy(isHeld),
            self.runtime.uptime < deadline
        {
            try await self.runtime.sleep(for: .milliseconds(100))
        }
    }
}
