import ClusterModel
import GRDB

extension ShardProjection {
    /// Copies the live rows, as of one moment, into a new file for a backup. Blocks, but the writer goes on.
    ///
    /// Unlike a snapshot it has no free pages and an empty search index, since both can hold erased text. A node that opens
    /// the file rebuilds the index. The file is not synced.
    package func base(to path: String) throws(ProjectionError) -> SnapshotFile {
        do {
            try self.requireWhole()
            let (_, index, hash) = try ShardCopy.make(of: self.path, at: path) { copy in
                try copy.copy(ShardCopy.stateTables)
                try SearchTodo.noteEverything(copy.target)
                return try Self.readMark(copy.target, path)
            }
            return SnapshotFile(
                appliedIndex: index, stateHash: hash, bytes: try FileWork.length(path),
                digest: try FileWork.digest(path), schemaVersion: SnapshotFile.schemaVersionMax)
        } catch {
            throw ProjectionError(error, path: path)
        }
    }
}
