import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import NIOCore
import Placement
import Replication

/// Names that this node, leading the directory, has seen reserved: since when, and which are being decided.
///
/// By the loop's clock: the log's may stand a day ahead after a leader whose clock was wrong, and then nothing
/// reserved since would look old.
struct ReservationWatch {
    private struct Claim: Hashable {
        let name: UniqueName
        let owner: NameOwner
    }
    private var firstSeen: [Claim: NIODeadline] = [:]
    var resolving: Set<UniqueName> = []

    /// - Returns: what has been reserved for `age` at least and is not being decided yet.
    mutating func stale(
        among pending: [(name: UniqueName, owner: NameOwner)], after age: TimeAmount, now: NIODeadline
    ) -> [(name: UniqueName, owner: NameOwner)] {
        var seen: [Claim: NIODeadline] = [:]
        for (name, owner) in pending {
            let claim = Claim(name: name, owner: owner)
            seen[claim] = self.firstSeen[claim] ?? now
        }
        self.firstSeen = seen
        return pending.filter { name, owner in
            guard let since = seen[Claim(name: name, owner: owner)], now - since >= age else { return false }
            return !self.resolving.contains(name)
        }
    }
}

/// Decides names that stayed reserved: the creation either happened or is aborted by one entry of its own shard. A
/// channel's shard tells the directory itself what came of it.
final class ReservationDuty: LeaderDuty, @unchecked Sendable {
    private var reservations = ReservationWatch()

    let ticksBetweenLooks: UInt64 = 100
    let isForDirectoryOnly = true

    func leave(_ shard: ShardID) { self.reservations = ReservationWatch() }

    func look(at shard: ShardID, for router: ShardRouter) {
        guard let machine = router.host.directoryMachine else { return }
        let pending = machine.stalePendingNames(olderThan: Timestamp(milliseconds: .max)).map { (name: $0, owner: $1) }
        let stale = self.reservations.stale(
            among: pending, after: .milliseconds(router.settings.staleReservationMilliseconds), now: router.loop.now)
        for (name, owner) in stale {
            self.reservations.resolving.insert(name)
            let abort: any Command =
                switch owner {
                case .user(let user): AbortUser(user)
                case .channel(let channel): SettleChannelName(channel, folded: name.name)
                }
            let loop = router.loop
            router.begin(abort, router.loop.now + router.settings.commandDeadline) { result in
                loop.execute { self.resolved(name, owner, result, router) }
            }
        }
    }

    private func resolved(
        _ name: UniqueName, _ owner: NameOwner, _ result: Result<CommandResult, ServiceError>, _ router: ShardRouter
    ) {
        guard case .user = owner else {
            self.reservations.resolving.remove(name)
            return
        }
        let next: any Command
        switch result {
        case .success(.refused(.alreadyExists)): next = ConfirmName(name, owner)
        case .success(.done): next = ReleaseName(name, owner)
        case .success, .failure:
            self.reservations.resolving.remove(name)
            return
        }
        let loop = router.loop
        router.begin(next, router.loop.now + router.settings.commandDeadline) { _ in
            loop.execute { self.reservations.resolving.remove(name) }
        }
    }
}
