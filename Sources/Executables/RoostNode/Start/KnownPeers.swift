import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Foundation
import Logging
import Routing

/// The other members' addresses, in a file beside the workspace marker.
///
/// The node that a cluster has grown from has no seeds. If it loses its data directory, these addresses make it rejoin
/// instead of creating a second cluster.
struct KnownPeers: Sendable {
    private let path: String

    init(marker: String) { self.path = marker + ".peers" }

    /// A node that has always been alone has no file.
    private var addresses: String {
        FileManager.default.contents(atPath: self.path).map { String(decoding: $0, as: UTF8.self) } ?? ""
    }

    /// A node that has its data knows the members from there.
    static func seeds(of settings: ServeSettings) -> String? {
        guard let marker = settings.workspaceMarker, access(settings.dataDirectory + "/identity", F_OK) != 0 else {
            return nil
        }
        let addresses = KnownPeers(marker: marker).addresses
        return addresses.isEmpty ? nil : addresses
    }

    /// Runs until it is cancelled.
    func follow(_ router: ShardRouter, logger: Logger) async {
        var stored = self.addresses
        while (try? await PollTimer.wait(every: .seconds(5))) != nil {
            let members = router.directory.registry.nodes.filter { $0.state != .removed }
            let addresses = Set(members.filter { $0.id != router.nodeID }.map { "\($0.address)" })
            let text = addresses.sorted().prefix(8).joined(separator: ",")
            guard members.contains(where: { $0.id == router.nodeID }), text != stored else { continue }
            stored = text
            do {
                try Data(text.utf8).write(to: URL(fileURLWithPath: self.path), options: .atomic)
            } catch {
                logger.warning(
                    "Cannot store the peers' addresses", metadata: ["path": "\(self.path)", "error": "\(error)"])
            }
        }
    }
}
