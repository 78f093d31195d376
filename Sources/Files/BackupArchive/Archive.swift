import ClusterModel

/// A folder or bucket with the backups of one or more clusters. See docs/internals/backup-format.md.
///
/// Read with `cluster(_:)`, write with `ArchiveWriter`. Methods throw `ArchiveError`, `CancellationError`, or what a
/// closure of the caller threw.
package struct Archive: Sendable {
    package let store: any ArchiveStore
    let key: BackupKey

    package init(store: any ArchiveStore, key: BackupKey) {
        self.store = store
        self.key = key
    }

    /// The same archive, reached through another store.
    package func with(store: any ArchiveStore) -> Archive { Archive(store: store, key: self.key) }

    /// The clusters that have a point. Reads only names, so it does not check the key.
    package func clusters() async throws -> [ClusterArchive] {
        var clusters: [ClusterArchive] = []
        for cluster in try await self.markedClusters() {
            if try await cluster.hasPoints() { clusters.append(cluster) }
        }
        return clusters
    }

    /// Whether a node has ever begun a backup here.
    package func exists() async throws -> Bool { try await !self.markedClusters().isEmpty }

    /// Throws `foreignKey` if a cluster other than `id` was archived with another key.
    ///
    /// A restored cluster has no objects of its own yet, so only the others can show that its key is the wrong one.
    package func checkKey(ofClustersBesides id: ClusterID?) async throws {
        for cluster in try await self.markedClusters() where cluster.id != id {
            do {
                try await cluster.checkKey()
            } catch ArchiveError.wrongKey(let archive, let given) {
                throw ArchiveError.foreignKey(cluster.id, archive: archive, given: given)
            } catch let error as ArchiveError {
                // A damaged or half-deleted folder says nothing about the key, and must not stop the backup.
                if case .noBackup = error { continue }
                guard error.isDamage else { throw error }
            }
        }
    }

    private func markedClusters() async throws -> [ClusterArchive] {
        try await self.store.names(ObjectNames.markers).compactMap { name in
            ClusterID(name.dropFirst(ObjectNames.markers.count)).map { ClusterArchive($0, in: self) }
        }
    }

    /// - Parameter id: nil for the only cluster in the archive.
    package func cluster(_ id: ClusterID?) async throws -> ClusterArchive {
        if let id {
            let cluster = ClusterArchive(id, in: self)
            if try await cluster.hasPoints() { return cluster }
            throw ArchiveError.unknownCluster(id, known: try await self.clusters().map(\.id))
        }
        let clusters = try await self.clusters()
        guard let first = clusters.first else { throw ArchiveError.noBackup(location: self.store.description) }
        guard clusters.count == 1 else { throw ArchiveError.severalClusters(clusters.map(\.id)) }
        return first
    }
}

/// One cluster's part of an archive.
package struct ClusterArchive: Sendable {
    package let id: ClusterID
    let store: any ArchiveStore
    let names: ObjectNames
    let envelope: Envelope
    let recent = RecentTimeline()

    /// The archive need not hold anything of the cluster yet.
    package init(_ id: ClusterID, in archive: Archive) {
        self.id = id
        self.store = archive.store
        self.names = ObjectNames(cluster: id)
        self.envelope = Envelope(key: archive.key, cluster: id)
    }

    func put(_ bytes: [UInt8], at name: String, compressing: Bool = true) async throws {
        let object = try await ArchiveThreads.run { try self.envelope.seal(bytes, as: name, compressing: compressing) }
        try await self.store.put(object, at: name)
    }

    func put(_ value: some Wire, at name: String) async throws {
        let object = try await ArchiveThreads.run { try self.envelope.seal(value.encoded, as: name, compressing: true) }
        try await self.store.put(object, at: name)
    }

    func bytes(at name: String) async throws -> [UInt8] {
        guard let object = try await self.store.get(name) else { throw ArchiveError.missing(object: name) }
        return try await ArchiveThreads.run { try self.envelope.open(object, as: name) }
    }

    func value<Value: Wire>(_ type: Value.Type = Value.self, at name: String) async throws -> Value {
        try Self.decode(type, await self.bytes(at: name), of: name)
    }

    static func decode<Value: Wire>(_ type: Value.Type, _ bytes: [UInt8], of name: String) throws -> Value {
        do {
            return try Value(encoded: bytes)
        } catch {
            throw ArchiveError.damaged(object: name, reason: "this version of Roost cannot decode it (\(error))")
        }
    }
}
