import Synchronization

/// Values that follow from their keys and are costly to make. A full cache starts again empty.
final class BoundedCache<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    private static var countMax: Int { 1_024 }
    private let values = Mutex<[Key: Value]>([:])

    func value(for key: Key, making make: (Key) throws(HookFailure) -> Value) throws(HookFailure) -> Value {
        if let known = self.values.withLock({ $0[key] }) { return known }
        let value = try make(key)
        self.values.withLock { values in
            if values.count == Self.countMax { values = [:] }
            values[key] = value
        }
        return value
    }
}
