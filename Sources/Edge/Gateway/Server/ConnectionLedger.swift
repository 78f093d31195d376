import Identity
import Synchronization

/// Counts open connections, in total and by client address, and refuses those over a limit. Thread-safe.
///
/// A trusted proxy's connections count only towards the total, since they carry the requests of many clients. One that
/// becomes a WebSocket belongs to a single client, and is counted for that client from then on.
final class ConnectionLedger: Sendable {
    typealias Key = ClientAddress.LimitKey

    private let open = Mutex(0)
    private let byAddress = Mutex<[Key: Int]>([:])
    private let totalMax: Int
    private let perAddressMax: Int

    init(totalMax: Int, perAddressMax: Int) {
        self.totalMax = totalMax
        self.perAddressMax = perAddressMax
    }

    /// - Parameter key: nil for a trusted proxy.
    /// - Returns: false if the connection must be refused. It is then not counted and must not be released.
    func admit(_ key: Key?) -> Bool {
        self.open.withLock { open in
            guard open < self.totalMax, key.map(self.attribute(to:)) ?? true else { return false }
            open += 1
            return true
        }
    }

    func release(_ key: Key?) {
        self.open.withLock { $0 -= 1 }
        if let key { self.releaseAttribution(to: key) }
    }

    /// Counts an admitted connection for a client.
    ///
    /// - Returns: false if the client is at its limit.
    func attribute(to key: Key) -> Bool {
        self.byAddress.withLock { counts in
            guard counts[key, default: 0] < self.perAddressMax else { return false }
            counts[key, default: 0] += 1
            return true
        }
    }

    func releaseAttribution(to key: Key) {
        self.byAddress.withLock { counts in
            guard let count = counts[key] else { return }
            counts[key] = count == 1 ? nil : count - 1
        }
    }

    var total: Int { self.open.withLock { $0 } }
}
