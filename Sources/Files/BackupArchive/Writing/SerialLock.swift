import Synchronization

/// Lets calls that suspend run one after another, in the order of their arrival.
final class SerialLock: Sendable {
    /// nil while nobody holds the lock.
    private let waiting = Mutex<[CheckedContinuation<Void, Never>]?>(nil)

    func lock() async {
        await withCheckedContinuation { continuation in
            let isFree = self.waiting.withLock { waiting in
                let isFree = waiting == nil
                waiting = waiting.map { $0 + [continuation] } ?? []
                return isFree
            }
            if isFree { continuation.resume() }
        }
    }

    func unlock() {
        let next = self.waiting.withLock { waiting in
            let next = waiting?.first
            waiting = next == nil ? nil : waiting.map { Array($0.dropFirst()) }
            return next
        }
        next?.resume()
    }
}
