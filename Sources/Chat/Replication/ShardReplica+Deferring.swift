// A command that nobody waits for stays in its shard's queue until another proposal takes it along or the host's timer fires.
// It keeps its place in the order, and is acknowledged after its commit like any other.

import NIOCore

extension ShardReplica {
    /// So many are worth a round. More would delay the message that takes them along.
    private static var deferredProposalsMax: Int { 128 }

    /// Deferred proposals are only ever at the front of the queue, so the last one decides.
    var hasDueProposals: Bool { self.queuedProposals.last?.isDeferred == false }
    var mayDeferProposal: Bool { !self.hasDueProposals && self.queuedProposals.count < Self.deferredProposalsMax }

    /// The whole queue goes to the core at the end of this turn.
    func releaseDeferred() {
        guard !self.queuedProposals.isEmpty else { return }
        for proposal in self.queuedProposals { proposal.isDeferred = false }
        self.host.markDirty(self)
    }
}

extension ReplicationHost {
    /// There is one timer for all shards, so that their rounds share syncs and packets.
    func releaseDeferredLater() {
        guard !self.hasDeferralTimer else { return }
        self.hasDeferralTimer = true
        self.loop.scheduleTask(in: .milliseconds(self.settings.deferralMillisecondsMax)) { [weak self] in
            guard let self, !self.isStopped else { return }
            self.hasDeferralTimer = false
            for case let replica? in self.replicas { replica.releaseDeferred() }
        }
    }
}
