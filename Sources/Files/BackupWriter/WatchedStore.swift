import BackupArchive
import Synchronization

/// The calls to the archive that have not returned. A mount that hangs gives no error, so only their age shows it.
final class ArchiveCalls: Sendable {
    private let starts = Mutex<[ContinuousClock.Instant]>([])

    var oldestStart: ContinuousClock.Instant? { self.starts.withLock { $0.min() } }

    func track<Value>(
        from start: ContinuousClock.Instant = .now, _ call: () async throws -> Value
    ) async rethrows -> Value {
        self.starts.withLock { $0.append(start) }
        defer {
            self.starts.withLock { starts in
                if let index = starts.firstIndex(of: start) { starts.remove(at: index) }
            }
        }
        return try await call()
    }
}

/// Passes each call on to a store, and tracks it meanwhile.
struct WatchedStore: ArchiveStore {
    let store: any ArchiveStore
    let calls: ArchiveCalls

    var description: String { self.store.description }

    func create() async throws { try await self.calls.track { try await self.store.create() } }

    func exists() async throws -> Bool { try await self.calls.track { try await self.store.exists() } }

    func put(_ bytes: [UInt8], at name: String) async throws {
        try await self.calls.track { try await self.store.put(bytes, at: name) }
    }

    func putIfAbsent(_ bytes: [UInt8], at name: String) async throws {
        try await self.calls.track { try await self.store.putIfAbsent(bytes, at: name) }
    }

    func get(_ name: String) async throws -> [UInt8]? { try await self.calls.track { try await self.store.get(name) } }

    func remove(_ name: String) async throws { try await self.calls.track { try await self.store.remove(name) } }

    func list(_ prefix: String, after: String?) async throws -> (names: [String], isTruncated: Bool) {
        try await self.calls.track { try await self.store.list(prefix, after: after) }
    }
}
