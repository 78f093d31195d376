// What a `LeaderDuty` in another module may use of the router:
//
// - `loop`, `host` and `logger`: the replication loop, this node's replicas, and the log.
// - `perform`, `ask`, `answer` and `directory`: commands and queries for any shard, as a client has them.
// - The members below.

import ChatMachine
import ClusterModel
import NIOCore
import Replication
import Telemetry

extension Router {
    /// The wall clock. Tests and the simulator replace it, so duties read no other.
    package var now: Timestamp { self.settings.now() }

    /// Appends a command to the log of a shard that this node leads. Call it on the loop; `completion` runs there too.
    ///
    /// Unlike `perform`, it neither retries nor forwards, so a deposed leader cannot report stale progress.
    package func propose(
        _ command: any Command, asLeaderOf shard: ShardID, completion: @escaping (ProposeOutcome) -> Void
    ) {
        guard self.mayPropose(command) else { return completion(.applied(.refused(.unsupportedVersion))) }
        self.host.propose(shard, self.logged(command, at: self.now), completion)
    }

    /// The metrics of all duties, or none once the loop has shut down. Any thread.
    package func dutyMetrics() async -> [Metrics.Reading] {
        (try? await self.loop.submit { self.duties.metrics(for: self) }.get()) ?? []
    }
}
