import BackupArchive
import Synchronization

/// A read-only view of an archive's store that waits for the end of outages.
package final class RetryingStore: ArchiveStore {
    private let store: any ArchiveStore
    private let retry: OutageRetry
    /// The first prefix whose listing had names. Until there is one, a failure is more likely a typo than an outage.
    private let witness = Mutex<String?>(nil)

    package init(_ store: any ArchiveStore, retry: OutageRetry) {
        self.store = store
        self.retry = retry
    }

    package var description: String { self.store.description }

    package func get(_ name: String) async throws -> [UInt8]? {
        try await self.read(name, isAbsent: { $0 == nil }) { try await self.store.get(name) }
    }

    package func list(_ prefix: String, after: String?) async throws -> (names: [String], isTruncated: Bool) {
        let page = try await self.read(prefix, isAbsent: { $0.names.isEmpty }) {
            try await self.store.list(prefix, after: after)
        }
        if !page.names.isEmpty { self.witness.withLock { $0 = $0 ?? prefix } }
        return page
    }

    package func create() throws { throw self.readOnly }
    package func put(_ bytes: [UInt8], at name: String) throws { throw self.readOnly }
    package func remove(_ name: String) throws { throw self.readOnly }

    private var readOnly: ArchiveError { .invalidInput("\(self) is open only for reading") }

    private func read<Value>(
        _ name: String, isAbsent: (Value) -> Bool, _ attempt: () async throws -> Value
    ) async throws -> Value {
        guard let witness = self.witness.withLock({ $0 }) else { return try await attempt() }
        return try await self.retry.run {
            let value = try await attempt()
            guard isAbsent(value) else { return value }
            // An unmounted disk leaves an empty folder, in which every file would count as lost.
            guard try await !self.store.list(witness, after: nil).names.isEmpty else {
                throw ArchiveError.unavailable("the archive at \(self) has disappeared")
            }
            return try await attempt()
        } outage: { error in
            guard case ArchiveError.unavailable(let reason) = error else { return nil }
            return reason.contains(name) ? reason : "\(reason) (while reading \(name))"
        }
    }
}
