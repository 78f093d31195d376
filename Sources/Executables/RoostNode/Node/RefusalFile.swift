import ClusterModel
import Foundation
import Logging
import Membership
import Synchronization

/// `refused` in the data directory: the cluster's refusal of this directory, so that it holds while no peer is reachable.
///
/// The first line names the refused run. The file is deleted once other data is restored around it.
struct RefusalFile: Sendable {
    private let dataDirectory: String
    private var path: String { self.dataDirectory + "/refused" }
    /// Held until the process exits: several threads can be refused at once.
    private static let exiting = Mutex(())

    init(dataDirectory: String) { self.dataDirectory = dataDirectory }

    private static func header(_ nonce: UInt64) -> String { "run \(String(nonce, radix: 16))" }

    /// Exits with status 2 if this directory was refused before.
    func check(logger: Logger) {
        guard let data = FileManager.default.contents(atPath: self.path) else { return }
        guard FileManager.default.fileExists(atPath: IdentityFile(dataDirectory: self.dataDirectory).path) else {
            return self.discard(logger)
        }
        let lines = String(decoding: data.prefix(4_096), as: UTF8.self).split(separator: "\n")
        // A history that is missing or damaged cannot show that the data has changed.
        if let history = try? RunHistoryFile(dataDirectory: self.dataDirectory).load(),
            lines.first.map(String.init) != Self.header(history.current.nonce)
        {
            return self.discard(logger)
        }
        Self.exit("\(lines.dropFirst().joined(separator: " ")) (recorded in \(self.path))", logger)
    }

    /// A refusal of other data would take effect again if the run history were damaged later.
    private func discard(_ logger: Logger) {
        do {
            try FileManager.default.removeItem(atPath: self.path)
        } catch {
            logger.warning(
                "Cannot delete an obsolete refusal", metadata: ["file": "\(self.path)", "error": "\(error)"])
        }
    }

    /// Stores a permanent refusal and exits with status 2.
    func refuse(_ refusal: IdentityRefusal, nonce: UInt64, logger: Logger) -> Never {
        Self.exiting.withLock { _ in
            do {
                if refusal.isPermanent {
                    try DurableFile.replace(self.path, with: Array("\(Self.header(nonce))\n\(refusal)\n".utf8))
                }
            } catch {
                // The run history still lets the peers refuse the next start.
                logger.error(
                    "Cannot save the cluster's refusal of this node",
                    metadata: ["file": "\(self.path)", "error": "\(error)"])
            }
            Self.exit(refusal.description, logger)
        }
    }

    private static func exit(_ reason: String, _ logger: Logger) -> Never {
        logger.critical("The cluster refuses this node", metadata: ["reason": "\(reason)"])
        Roost.complain(reason)
        // Other threads are still running, so exit handlers must not tear anything down.
        _exit(2)
    }
}
