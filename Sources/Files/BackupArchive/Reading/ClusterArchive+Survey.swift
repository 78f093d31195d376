import ClusterModel

/// What an archive holds of a cluster, for a writer that must not change it yet.
package struct ArchiveSurvey: Sendable {
    /// No writer has begun here, or everything was removed.
    package let isEmpty: Bool
    /// The points that were written after the one that the cluster has recorded.
    package let unrecordedCount: Int
    /// The last point, unless it is the recorded one. Damaged points are skipped.
    package let unknownPoint: RestorePoint?
}

extension ClusterArchive {
    /// Throws `wrongKey` if the cluster was archived with another key.
    ///
    /// - Parameter recorded: the time of the cluster's last point, which may be in another archive.
    package func survey(recorded: Timestamp?) async throws -> ArchiveSurvey {
        let (names, isMarked) = (try await self.pointNames(), try await self.isMarked())
        let known = names.lastIndex { $0.time == recorded }
        let later = names[(known.map { $0 + 1 } ?? 0)...]
        var point: RestorePoint?
        for name in later.reversed().prefix(16) where point == nil {
            point = try await unlessDamaged { try await self.point(name) }
        }
        // The marker is outside the cluster's folder, so it outlasts that folder's removal.
        var isEmpty: Bool = names.isEmpty
        if isEmpty, isMarked { isEmpty = try await self.store.names(self.names.bases(.directory)).isEmpty }
        return ArchiveSurvey(
            isEmpty: isEmpty,
            unrecordedCount: known == nil ? later.count { $0.time > recorded ?? .zero } : later.count,
            unknownPoint: point)
    }

    /// Whether a writer has begun here.
    package func isMarked() async throws -> Bool {
        do {
            _ = try await self.bytes(at: self.names.marker)
            return true
        } catch ArchiveError.missing {
            return false
        } catch ArchiveError.damaged {
            return true
        }
    }

    /// Checks in listings that the base's pieces and the segments exist.
    package func requireObjects(of chain: Chain) async throws {
        let base = try await self.base(of: chain)
        let listed = Set(try await self.store.names("\(self.names.bases(chain.shard))\(chain.id)-"))
        for number in 0..<base.pieceCount where !listed.contains(self.names.piece(number, of: chain)) {
            throw ArchiveError.missing(object: self.names.piece(number, of: chain))
        }
        _ = try await self.segments(of: chain, after: chain.baseIndex)
    }
}

/// - Returns: nil if an object that `read` needs is missing or damaged.
package func unlessDamaged<Value: Sendable>(_ read: @Sendable () async throws -> Value?) async throws -> Value? {
    do {
        return try await read()
    } catch let error as ArchiveError where error.isDamage {
        return nil
    }
}
