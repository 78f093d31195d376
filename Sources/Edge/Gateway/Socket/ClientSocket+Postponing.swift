// An open socket's requests wait while this node's copy of the directory catches up, because its session may have ended.

import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

extension ClientSocket {
    /// - Returns: false if the effect is to be performed now.
    func postpones(_ effect: ConnectionState.Effect) -> Bool {
        let ref: FrameRef?
        switch effect {
        case .post(_, let own), .fetch(_, _, _, let own), .subscribe(_, let own), .unsubscribe(_, let own),
            .carryOut(_, let own):
            ref = own
        case .verify, .load, .enter, .rebind, .say, .ping, .pong, .close, .cut: return false
        }
        let service = self.loop.services.service
        // A request must not overtake an earlier one.
        guard self.postponedCount > 0 || service.directoryCopy != .current else { return false }
        self.postponedCount += 1
        let (loop, id) = (self.loop, self.id)
        service.whenDirectoryIsCurrent { isCurrent in
            loop.call { $0.sockets[id]?.resume(effect, ref, isCurrent: isCurrent) }
        }
        return true
    }

    private func resume(_ effect: ConnectionState.Effect, _ ref: FrameRef?, isCurrent: Bool) {
        self.postponedCount -= 1
        guard let actor = self.actor else { return }
        guard isCurrent else { return self.step(.answered(ServerFrame.error(ref, Problem(ProblemCode.notReady)))) }
        let directory = self.loop.services.service.directory
        guard !directory.revokedSessions.contains(actor.session),
            !directory.accounts.haveEnded(actor.user, actor.session)
        else { return self.revoke(actor.session) }
        // The role or the keys may have changed too, which the loop would notice only at its next tick.
        self.loop.followAccounts(of: [self.id])
        if self.isOpen { self.perform(effect) }
    }
}
