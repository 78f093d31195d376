import Foundation
import Membership

/// How `roost node recover` and `force-quorum` reach the running node: a file in its data directory, and a file with the
/// progress. Whoever may write there needs no sign-in.
package struct RecoveryRequest: Sendable {
    package struct Loss: Codable, Sendable {
        /// Ids, names or peer addresses.
        let nodes: [String]
        let isDryRun: Bool
        let recreatesEmpty: Bool
        let acceptsOutdated: Bool

        package init(nodes: [String], isDryRun: Bool, recreatesEmpty: Bool, acceptsOutdated: Bool) {
            self.nodes = nodes
            self.isDryRun = isDryRun
            self.recreatesEmpty = recreatesEmpty
            self.acceptsOutdated = acceptsOutdated
        }
    }

    package enum Action: Codable, Sendable {
        case recover(Loss)
        case forceQuorum(ShardList, acceptsOutdated: Bool)
        /// Let sole voters serve whose disk has lost acknowledged entries.
        case acceptLoss(ShardList)
        /// Separate from `acceptLoss`, because a restart can turn a shard with lost history into one that would start empty.
        case giveUpHistory(ShardList)
    }

    struct Order: Codable, Sendable {
        var id = UUID()
        /// The order of a command that was killed must not run at some later start.
        var expires = Date.now + 30
        let action: Action
    }

    struct Progress: Codable, Sendable, Equatable {
        struct Line: Codable, Sendable, Equatable {
            let text: String
            let isWarning: Bool
        }

        let id: UUID
        /// Rises while the node works.
        var beats = 0
        var lines: [Line] = []
        var isDone = false
        var failure: String?
    }

    private let dataDirectory: String
    private var path: String { self.dataDirectory + "/recovery" }
    private var progressPath: String { self.path + ".progress" }

    package init(dataDirectory: String) { self.dataDirectory = dataDirectory }

    // MARK: The node

    /// The pending order, once.
    func take() throws -> Order? {
        // Whoever removes the file first owns the order: the command withdraws it in the same way.
        guard access(self.path, F_OK) == 0, let data = FileManager.default.contents(atPath: self.path),
            unlink(self.path) == 0
        else { return nil }
        let order = try JSONDecoder().decode(Order.self, from: data.prefix(1 << 20))
        guard order.expires > .now else { throw NodeFailure("the request has expired; run the command again") }
        return order
    }

    func write(_ progress: Progress) throws {
        try DurableFile.replace(self.progressPath, with: [UInt8](JSONEncoder().encode(progress)))
    }

    // MARK: The command

    /// Prints the node's progress until it is done.
    package func submit(_ action: Action) async throws {
        guard FileManager.default.fileExists(atPath: self.dataDirectory + "/identity") else {
            throw UsageError("--data: \(self.dataDirectory) does not belong to a cluster")
        }
        // A second command would replace this one's files. The node does not lock its identity.
        let lock = open(self.dataDirectory + "/identity", O_RDONLY | O_CLOEXEC)
        guard lock >= 0 else {
            throw NodeFailure("cannot open \(self.dataDirectory)/identity: \(String(cString: strerror(errno)))")
        }
        defer { close(lock) }
        guard flock(lock, LOCK_EX | LOCK_NB) == 0 else { throw NodeFailure(RecoveryRun.busyMessage) }
        let order = Order(action: action)
        try DurableFile.replace(self.path, with: [UInt8](JSONEncoder().encode(order)))
        let progress = try await self.follow(order)
        unlink(self.progressPath)
        if let failure = progress.failure { throw NodeFailure(failure) }
    }

    private func follow(_ order: Order) async throws -> Progress {
        var seen = Progress(id: order.id)
        var seenAt = ContinuousClock.now
        while !seen.isDone {
            try await Task.sleep(for: .milliseconds(100))
            if let progress = try self.progress(), progress.id == order.id, progress != seen {
                for line in progress.lines.dropFirst(seen.lines.count) {
                    if line.isWarning { Roost.complain("warning: \(line.text)") } else { print(line.text) }
                    fflush(nil)
                }
                (seen, seenAt) = (progress, .now)
            } else if seenAt + .seconds(10) < .now, unlink(self.path) == 0 {
                throw NodeFailure(
                    "no node is running with \(self.dataDirectory), or it is busy, starting or of an older version; "
                        + "nothing was changed")
            } else if seenAt + .seconds(60) < .now {
                throw NodeFailure("the node has stopped reporting; check its log, and run the command again")
            }
        }
        return seen
    }

    private func progress() throws -> Progress? {
        try FileManager.default.contents(atPath: self.progressPath).map {
            try JSONDecoder().decode(Progress.self, from: $0)
        }
    }
}
