import ChatService
import Logging
import Membership
import NIOCore
import NIOPosix
import Replication
import Routing

extension ClusterNode {
    /// After a release, the log and SQLite first take the space that they were waiting for.
    private static let refillDelay = Duration.seconds(10)
    private static let retryDelay = Duration.seconds(60)

    /// The host begins 16 checkpoints a second, lowest shard first. Earlier requests would starve the last shards.
    private var checkpointInterval: Duration { .seconds(max(10, self.identity.shardCount / 8)) }

    /// Until the task is cancelled: holds the reserve while the disk has room for it, and returns the space of deleted
    /// messages early while it has not.
    func keep(_ reserve: DiskReserve) async {
        var previous: DiskStatus.Reserve?
        var (nextRefill, nextCheckpoint) = (ContinuousClock.now, ContinuousClock.now)
        while !Task.isCancelled {
            var pause = Duration.seconds(1)
            do {
                var space = try await NIOThreadPool.singleton.runIfActive { try reserve.measure() }
                if previous == .held, space.state == .released { nextRefill = .now + Self.refillDelay }
                if nextRefill <= .now { space = try await self.adjust(reserve, to: space) }
                if space.state != previous { self.report(space, after: previous) }
                previous = space.state
                if space.state == .released, nextCheckpoint <= .now {
                    nextCheckpoint = .now + self.checkpointInterval
                    self.host.loop.execute { self.host.requestCheckpoints() }
                }
                if !space.isNeeded { pause = .seconds(5) }
            } catch is CancellationError {
                return
            } catch {
                self.logger.error("Cannot keep the disk reserve", metadata: ["error": "\(error)"])
                pause = Self.retryDelay
            }
            try? await Task.sleep(for: pause)
        }
    }

    private func adjust(_ reserve: DiskReserve, to space: DiskReserve.Space) async throws -> DiskReserve.Space {
        let isSurplus = !space.isNeeded && space.held > 0
        let canRefill =
            space.isNeeded && space.missing > 0 && space.free >= space.freeToRefill
            && self.router.readiness.condition.disk != .full
        guard isSurplus || canRefill else { return space }
        return try await NIOThreadPool.singleton.runIfActive {
            if isSurplus { try reserve.shrink(to: 0) } else { try reserve.fill(to: space.target) }
            return try reserve.measure()
        }
    }

    private func report(_ space: DiskReserve.Space, after previous: DiskStatus.Reserve?) {
        if space.state == .released {
            self.logger.warning(
                "The disk reserve is released until there is more free space",
                metadata: ["disk.free": "\(space.free)", "disk.needed": "\(space.freeToRefill)"])
        } else if previous == .released {
            self.logger.notice("The disk has room for its reserve again", metadata: ["disk.free": "\(space.free)"])
        }
    }
}
