import ChatService
import ClusterActors
import ClusterModel
import Logging
import Membership
import NIOCore
import Replication
import Routing

extension ClusterNode {
    private static let handOverTimeout = Duration.seconds(5)

    /// A draining node is not ready.
    func setDraining(_ isDraining: Bool) async {
        try? await self.host.loop.submit { self.router.isDraining = isDraining }.get()
    }

    /// Transfers leaderships to nodes that keep running, and waits for that. Returns at once if there are none.
    func handOver(isConnected: @escaping @Sendable (NodeID) -> Bool) async {
        await self.setDraining(true)
        self.host.loop.execute { self.host.beginStopping() }
        for node in self.router.directory.registry.members where node.id != self.identity.node {
            _ = self.system.post(.nodeStopping, to: node.id, bytes: [])
        }
        let deadline = ContinuousClock.now + Self.handOverTimeout
        for round in 0... {
            let isPending = try? await self.host.loop.submit {
                // A transfer that failed, or whose target is stopping too, is offered again.
                if round.isMultiple(of: 10) { self.host.transferLeaderships(among: isConnected) }
                return self.host.hasTransferableLeadership(among: isConnected)
            }.get()
            guard isPending == true else { return }
            guard ContinuousClock.now < deadline else { return self.logger.warning("Leadership transfer timed out") }
            try? await Task.sleep(for: .milliseconds(50))
        }
    }
}
