import BackupArchive

/// A node's note, in its data directory, of where it has seen the cluster's archive.
///
/// It tells an archive that has vanished from a `--backup-to` that was changed on purpose.
package struct ArchivePlace: Hashable, Sendable {
    package let location: String
    /// Whether the node has stopped writing there because of another copy of the cluster. `roost doctor` reads it.
    package var hasOtherWriter = false

    private static let fileName = "backup-place"
    private static let otherWriterLine = "other-writer\n"

    /// nil if the node has never noted one.
    package static func load(dataDirectory: String) async throws -> ArchivePlace? {
        let folder = FolderStore(path: dataDirectory)
        guard try await folder.exists(), let bytes = try await folder.get(Self.fileName) else { return nil }
        let text = String(decoding: bytes, as: UTF8.self)
        let hasOtherWriter = text.hasPrefix(Self.otherWriterLine)
        let location = text.dropFirst(hasOtherWriter ? Self.otherWriterLine.count : 0).dropLast()
        return ArchivePlace(location: String(location), hasOtherWriter: hasOtherWriter)
    }

    func save(dataDirectory: String) async throws {
        guard try await Self.load(dataDirectory: dataDirectory) != self else { return }
        let text = "\(self.hasOtherWriter ? Self.otherWriterLine : "")\(self.location)\n"
        try await FolderStore(path: dataDirectory).put(Array(text.utf8), at: Self.fileName)
    }
}
