// A node's files beside the log: projections, and snapshots on their way out and in.

import ChatMachine
import ClusterModel
import Failpoints
import Projections

/// The shards' files as a host uses them; see `ShardFolder` for what they are on a disk.
///
/// Every call may block. For one shard they come one at a time from the platform's copy pool, those that touch the
/// projection itself from its writer pool.
package protocol ShardStore: Sendable {
    /// Clears away what a stopped process had under way. Before anything else.
    func sweep() throws(ProjectionError)

    func makeOutgoing(of shard: ShardID, from projection: any ReplicaProjection) throws(ProjectionError) -> SnapshotFile
    func readOutgoing(of shard: ShardID, at offset: UInt64, count: Int) throws(ProjectionError) -> [UInt8]
    func removeOutgoing(of shard: ShardID) throws(ProjectionError)

    /// A copy for a backup, without erased text.
    func makeBase(of shard: ShardID, from projection: any ReplicaProjection) throws(ProjectionError) -> SnapshotFile
    func readBase(of shard: ShardID, at offset: UInt64, count: Int) throws(ProjectionError) -> [UInt8]
    func removeBase(of shard: ShardID) throws(ProjectionError)

    func beginIncoming(of shard: ShardID) throws(ProjectionError)
    func writeIncoming(of shard: ShardID, _ bytes: [UInt8], at offset: UInt64) throws(ProjectionError)
    /// Durable and verified when this returns, and still there after a crash.
    func sealIncoming(of shard: ShardID, as file: SnapshotFile) throws(ProjectionError)
    func removeIncoming(of shard: ShardID) throws(ProjectionError)
    /// Where the sealed file stands; nil when there is none.
    func sealedIndex(of shard: ShardID) throws(ProjectionError) -> LogIndex?
    /// The sealed file takes the projection's place, which nobody has open.
    func switchToSealed(of shard: ShardID) throws(ProjectionError)

    /// Copies the readable rows of a damaged projection.
    func salvage(_ shard: ShardID, _ plan: SalvagePlan) throws(ProjectionError) -> SalvageResult
    func removeSalvaged(of shard: ShardID) throws(ProjectionError)
    /// Sets the projection aside. The salvaged copy takes its place, if there is one. Nobody has it open.
    func switchToSalvaged(of shard: ShardID) throws(ProjectionError)
    func damageNote(of shard: ShardID) throws(ProjectionError) -> DamageNote?
    /// Nil also removes the projection that was set aside.
    func setDamageNote(_ note: DamageNote?, of shard: ShardID) throws(ProjectionError)
    func freeBytes() throws(ProjectionError) -> UInt64

    /// The projection is no good; what has arrived for it stays. Nobody has it open.
    func removeProjection(of shard: ShardID) throws(ProjectionError)
    /// Nothing of the shard is left. Nobody has its projection open.
    func removeAll(of shard: ShardID) throws(ProjectionError)
}

/// The files of a data directory.
struct DiskShardStore: ShardStore {
    let folder: ShardFolder

    func sweep() throws(ProjectionError) {
        try self.folder.create()
        try self.folder.sweep()
    }
    func makeOutgoing(
        of shard: ShardID, from projection: any ReplicaProjection
    ) throws(ProjectionError) -> SnapshotFile {
        guard let projection = projection as? ShardProjection else {
            preconditionFailure("a disk's projections are files")
        }
        return try self.folder.makeOutgoing(projection)
    }
    func readOutgoing(of shard: ShardID, at offset: UInt64, count: Int) throws(ProjectionError) -> [UInt8] {
        try self.folder.readOutgoing(shard, at: offset, count: count)
    }
    func removeOutgoing(of shard: ShardID) throws(ProjectionError) { try self.folder.removeOutgoing(shard) }
    func makeBase(of shard: ShardID, from projection: any ReplicaProjection) throws(ProjectionError) -> SnapshotFile {
        guard let projection = projection as? ShardProjection else {
            preconditionFailure("a disk's projections are files")
        }
        Failpoints.hit(.baseMakeBefore)
        return try self.folder.makeBase(projection)
    }
    func readBase(of shard: ShardID, at offset: UInt64, count: Int) throws(ProjectionError) -> [UInt8] {
        try self.folder.readBase(shard, at: offset, count: count)
    }
    func removeBase(of shard: ShardID) throws(ProjectionError) { try self.folder.removeBase(shard) }
    func beginIncoming(of shard: ShardID) throws(ProjectionError) { try self.folder.beginIncoming(shard) }
    func writeIncoming(of shard: ShardID, _ bytes: [UInt8], at offset: UInt64) throws(ProjectionError) {
        try self.folder.writeIncoming(shard, bytes, at: offset)
    }
    func sealIncoming(of shard: ShardID, as file: SnapshotFile) throws(ProjectionError) {
        try self.folder.sealIncoming(shard, as: file)
    }
    func removeIncoming(of shard: ShardID) throws(ProjectionError) { try self.folder.removeIncoming(shard) }
    func sealedIndex(of shard: ShardID) throws(ProjectionError) -> LogIndex? { try self.folder.sealedIndex(of: shard) }
    func switchToSealed(of shard: ShardID) throws(ProjectionError) { try self.folder.switchToSealed(shard) }
    func salvage(_ shard: ShardID, _ plan: SalvagePlan) throws(ProjectionError) -> SalvageResult {
        try self.folder.salvage(shard, plan)
    }
    func removeSalvaged(of shard: ShardID) throws(ProjectionError) { try self.folder.removeSalvaged(shard) }
    func switchToSalvaged(of shard: ShardID) throws(ProjectionError) { try self.folder.switchToSalvaged(shard) }
    func damageNote(of shard: ShardID) throws(ProjectionError) -> DamageNote? { try self.folder.damageNote(of: shard) }
    func setDamageNote(_ note: DamageNote?, of shard: ShardID) throws(ProjectionError) {
        try self.folder.setDamageNote(note, of: shard)
    }
    func freeBytes() throws(ProjectionError) -> UInt64 { try self.folder.freeBytes() }
    func removeProjection(of shard: ShardID) throws(ProjectionError) { try self.folder.removeProjection(of: shard) }
    func removeAll(of shard: ShardID) throws(ProjectionError) { try self.folder.removeAll(of: shard) }
}
