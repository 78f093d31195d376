import ChatMachine
import ChatModel
import ClusterModel
import Placement
import Replication
import Routing

/// Whether the state restored from a cut is one that a power failure of all nodes could have left.
struct RestoreCheck {
    let cut: BackupCut
    let restored: [ShardID: RestoredShard]
    let world: NodeWorld

    /// - Parameter committedBefore: each shard's last applied index when the cut was asked for.
    func violation(committedBefore: [LogIndex]) -> String? {
        self.wrongState() ?? self.missingCommit(committedBefore) ?? self.brokenEffect() ?? self.unreservedName()
    }

    private func index(of shard: ShardID) -> LogIndex { self.cut.marks[Int(shard.rawValue)].position.index }

    private func wrongState() -> String? {
        let wrong = self.cut.marks.first { mark in
            let shard = self.restored[mark.shard]
            return shard?.position != mark.position || shard?.machine.stateHash != mark.stateHash
        }
        return wrong.map { "shard \($0.shard) does not restore to state \(hex($0.stateHash)) at \($0.position.index)" }
    }

    private func missingCommit(_ committed: [LogIndex]) -> String? {
        zip(self.cut.marks, committed).first { $0.position.index < $1 }.map {
            "a point has shard \($0.shard) at \($0.position.index), but \($1) was committed before it"
        }
    }

    /// An effect that is not in the target's log yet must still be in the source's outbox.
    private func brokenEffect() -> String? {
        for effect in self.world.oracle.effects {
            // The high half of an outbox index is the incarnation.
            let cause = LogIndex(effect.position.index.rawValue & 0xFFFF_FFFF)
            let hasCause = cause <= self.index(of: effect.source)
            guard hasCause != (effect.appliedAt <= self.index(of: effect.target)) else { continue }
            let route = "from shard \(effect.source) at \(cause) to shard \(effect.target) at \(effect.appliedAt)"
            guard hasCause else { return "a point has an effect without its cause, \(route)" }
            let outbox = self.restored[effect.source]?.machine.outbox ?? []
            if !outbox.contains(where: { $0.position == effect.position }) {
                return "a point has a cause whose effect is lost, \(route)"
            }
        }
        return nil
    }

    /// Sign-ups and new channels span two shards without the outbox.
    private func unreservedName() -> String? {
        for creation in self.world.creations where creation.directoryIndex > self.index(of: .directory) {
            if self.exists(creation.owner) {
                return
                    "a point has an effect without its cause: the owner of '\(creation.name.name)' is ahead of the directory"
            }
        }
        return nil
    }

    private func exists(_ owner: NameOwner) -> Bool {
        switch owner {
        case .channel(let channel): return self.machine(of: .channel(channel))?.head(of: channel) ?? 0 > 0
        case .user(let user):
            guard case .answer(.user)? = self.machine(of: .user(user))?.answer(GetUser(user)) else { return false }
            return true
        }
    }

    private func machine(of key: ShardKey) -> ShardMachine? {
        self.restored[self.world.shardMap.shard(of: key)]?.machine
    }
}
