import BackupArchive
import ClusterModel
import Projections

/// Why a restore point cannot be used, beside `ArchiveError`. The descriptions are for operators.
package enum RestoreFailure: Error, Sendable, CustomStringConvertible {
    /// The data directory or the temporary folder cannot be used.
    case folder(String)
    /// The objects are authentic, but do not give the state that the point records.
    case inconsistent(String)
    case newerData(String)
    /// The point lacks the present state of these shards, and the operator has not allowed that.
    case partialPoint([ShardID])

    package var description: String {
        switch self {
        case .folder(let reason), .inconsistent(let reason), .newerData(let reason): reason
        case .partialPoint(let shards):
            "the point is partial: the backup could not copy \(shards.count == 1 ? "shard" : "shards") "
                + shards.map(\.description).joined(separator: ", ")
        }
    }
}

/// A failure while one shard was read.
package struct ShardFailure: Error, CustomStringConvertible {
    package let shard: ShardID
    package let cause: any Error

    package var description: String {
        switch self.cause {
        case ProjectionError.diskFull(let path): "shard \(self.shard): the disk is full: cannot write \(path)"
        default: "shard \(self.shard): \(self.cause)"
        }
    }
}

extension Error {
    /// Whether the archive's content is at fault, so that another point may be good.
    package var isArchiveDamage: Bool {
        switch self as any Error {
        case let error as ArchiveError: return error.isDamage
        case let failure as ShardFailure:
            // The point has opened, so one object with another key or format is damage too.
            switch failure.cause {
            case ArchiveError.wrongKey, ArchiveError.newerFormat: return true
            default: return failure.cause.isArchiveDamage
            }
        case RestoreFailure.inconsistent, ProjectionError.corrupt, ProjectionError.unrestorable,
            ProjectionError.wrongShard:
            return true
        default: return false
        }
    }
}
