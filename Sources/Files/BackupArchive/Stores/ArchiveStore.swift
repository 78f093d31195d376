/// Where an archive's objects are kept: `FolderStore` or `BucketStore`. Names are relative paths in ASCII.
///
/// Methods throw `ArchiveError`, or `CancellationError`.
package protocol ArchiveStore: Sendable, CustomStringConvertible {
    /// Creates the archive's folder if it is missing. No other method does, so a folder that vanishes is an error.
    func create() async throws
    /// False if `create` is needed.
    func exists() async throws -> Bool
    /// Returns when the object is durable. Readers see all of it or nothing.
    func put(_ bytes: [UInt8], at name: String) async throws
    /// As `put`, but an object that exists stays as it is. Read it afterwards to see whose it is.
    func putIfAbsent(_ bytes: [UInt8], at name: String) async throws
    /// - Returns: nil if the object does not exist.
    func get(_ name: String) async throws -> [UInt8]?
    /// Succeeds also if the object does not exist.
    func remove(_ name: String) async throws
    /// The next names that start with `prefix` and are greater than `after`, in ascending order.
    ///
    /// - Parameter prefix: a folder that has no subfolders, a slash, and optionally the start of a file name.
    func list(_ prefix: String, after: String?) async throws -> (names: [String], isTruncated: Bool)
}

extension ArchiveStore {
    package func exists() async throws -> Bool { true }

    /// Not atomic. Only for a store that no writer uses.
    package func putIfAbsent(_ bytes: [UInt8], at name: String) async throws {
        if try await self.get(name) == nil { try await self.put(bytes, at: name) }
    }

    /// Lists names until `isEnough` accepts one, which is then the last of the result.
    func names(
        _ prefix: String, after: String? = nil, until isEnough: @Sendable (String) -> Bool = { _ in false }
    ) async throws -> [String] {
        var names: [String] = []
        while true {
            try Task.checkCancellation()
            let page = try await self.list(prefix, after: names.last ?? after)
            if let last = page.names.firstIndex(where: isEnough) { return names + page.names[...last] }
            names += page.names
            guard page.isTruncated, !page.names.isEmpty else { return names }
        }
    }

    func remove(all names: some Collection<String>) async throws {
        _ = try await names.concurrentMap { try await self.remove($0) }
    }
}
