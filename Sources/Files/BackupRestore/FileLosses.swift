import ChatModel

/// The files of a point that a restore cannot bring back whole.
package struct FileLosses: Sendable {
    /// A file with a chunk that is damaged in the archive, or missing from it.
    package struct Damage: Sendable {
        package let id: FileID
        package let name: String
        package let reason: String
    }

    /// They had not settled at the point, or the cluster itself had lost them. The archive is not at fault.
    package var absent: [FileID] = []
    package var damaged: [Damage] = []
    /// Only the preview is lost, so the file is restored.
    package var damagedPreviews: [Damage] = []

    /// The files that the restored workspace lacks.
    package var dropped: [FileID] { (self.absent + self.damaged.map(\.id)).sorted() }
    package var hasDamage: Bool { !self.damaged.isEmpty || !self.damagedPreviews.isEmpty }

    init() {}

    init(joining shards: [FileLosses]) {
        self.absent = shards.flatMap(\.absent)
        self.damaged = shards.flatMap(\.damaged)
        self.damagedPreviews = shards.flatMap(\.damagedPreviews)
    }
}
