import ChatModel
import NIOCore
import RouteKit
import Synchronization

/// Counts the files that are on their way in or out, in all and by person: each takes up to four chunks of memory,
/// and six while there are few. Thread-safe.
package final class TransferLedger: Sendable {
    /// One place. It is free again when nobody holds this any more.
    package final class Place: Sendable {
        private let ledger: TransferLedger
        private let user: UserID

        fileprivate init(_ ledger: TransferLedger, _ user: UserID) {
            self.ledger = ledger
            self.user = user
        }

        deinit { self.ledger.release(self.user) }
    }

    private struct Counts {
        var total = 0
        var byUser: [UserID: Int] = [:]
    }

    private let counts = Mutex(Counts())
    private let totalMax: Int
    private let perUserMax: Int

    init(totalMax: Int = 256, perUserMax: Int = 32) {
        self.totalMax = totalMax
        self.perUserMax = perUserMax
    }

    /// - Returns: nil when all places are taken.
    func place(for user: UserID) -> Place? {
        self.counts.withLock { counts in
            guard counts.total < self.totalMax, counts.byUser[user, default: 0] < self.perUserMax else { return nil }
            counts.total += 1
            counts.byUser[user, default: 0] += 1
            return Place(self, user)
        }
    }

    var areFew: Bool { self.counts.withLock { $0.total <= 8 } }

    /// Waits a while for a place: a page with many pictures asks for all of them at once.
    package func wait(for user: UserID) async throws -> Place? {
        for _ in 0..<Self.attempts {
            if let place = self.place(for: user) { return place }
            try await Task.sleep(for: Self.pause)
        }
        return nil
    }

    private static let attempts = 200
    private static let pause = Duration.milliseconds(50)

    private func release(_ user: UserID) {
        self.counts.withLock { counts in
            guard let count = counts.byUser[user] else { return }
            counts.total -= 1
            counts.byUser[user] = count == 1 ? nil : count - 1
        }
    }
}

/// Closes a connection on which nothing of a file has moved for too long. Thread-safe.
package final class TransferWatch: Sendable {
    private let lastMove = Mutex(NIODeadline.now())
    private let task = Mutex<RepeatedTask?>(nil)

    package init(_ channel: any Channel, patience: TimeAmount) {
        let check = TimeAmount.nanoseconds(max(patience.nanoseconds / 4, 1_000_000))
        let task = channel.eventLoop.scheduleRepeatedTask(initialDelay: check, delay: check) { [weak self] task in
            guard let self else { return task.cancel() }
            guard NIODeadline.now() - self.lastMove.withLock({ $0 }) > patience else { return }
            task.cancel()
            channel.close(promise: nil)
        }
        self.task.withLock { $0 = task }
    }

    deinit { self.task.withLock { $0?.cancel() } }

    func moved() { self.lastMove.withLock { $0 = .now() } }
}
