import ClusterModel
import Founding
import Logging
import PeerTransport

/// Holds a node without an identity back while its archive may hold a workspace.
///
/// The node does not listen for peers meanwhile. So the first seed cannot bootstrap either, even if it has no archive.
struct BootstrapGate: Sendable {
    enum Clearance: Sendable {
        case noObjection
        /// A seed belongs to a cluster. The node may join it, and must not bootstrap.
        case joinOnly
        /// By `roost node init --new-workspace`.
        case newWorkspace
    }

    let settings: ServeSettings
    let transport: PeerTransport
    let service: NodeService
    let logger: Logger

    private enum Event {
        case cleared(Clearance)
        case objection(String)
    }

    private var seeds: SeedList {
        SeedList(self.settings.seeds, own: self.settings.peerAdvertise ?? self.settings.peerListen)
    }

    func wait() async throws -> Clearance {
        let request = InitRequest(dataDirectory: self.settings.dataDirectory)
        // The request of a command that was killed must not count at some later start.
        request.withdrawNewWorkspace()
        guard self.settings.backup.settings != nil else { return .noObjection }
        let (events, sink) = AsyncStream.makeStream(of: Event.self)
        // Not a task group: it would wait for a hung archive, and for probes, which cannot be cancelled.
        let archive = Self.every(.seconds(5)) {
            let objection = await EarlierWorkspace(settings: self.settings).archiveObjection()
            sink.yield(objection.map(Event.objection) ?? .cleared(.noObjection))
        }
        let operatorRequest = Self.every(.milliseconds(200)) {
            guard request.wantsNewWorkspace, await self.mayBeFirstSeed() else { return }
            sink.yield(.cleared(.newWorkspace))
        }
        let probes = self.settings.seeds.map { seed in
            Self.every(.seconds(1)) {
                guard case .success(let hello) = await self.transport.probe(seed), hello.standing.node != nil else {
                    return
                }
                sink.yield(.cleared(.joinOnly))
            }
        }
        defer { for task in probes + [archive, operatorRequest] { task.cancel() } }
        self.service.isWaiting(for: ["reading the backup archive"])
        var last: String?
        for await event in events {
            switch event {
            case .cleared(let clearance):
                self.service.isWaiting(for: ["starting"])
                return clearance
            case .objection(let objection):
                if objection != last { self.report(objection) }
                last = objection
            }
        }
        throw CancellationError()
    }

    /// If another seed gave way, the first one would bootstrap without knowing that a setup code is required.
    private func mayBeFirstSeed() async -> Bool {
        let own = self.settings.peerAdvertise ?? self.settings.peerListen
        let seeds = self.seeds
        if seeds.addresses.contains(own) { return seeds.first == own }
        // The list may have another name for this node. It does not listen yet, so whoever responds is another node.
        if case .success = await self.transport.probe(seeds.first) { return false }
        return true
    }

    private func report(_ objection: String) {
        // Anyone can read `/ready`, so it names neither the archive nor its error.
        self.service.isWaiting(
            for: ["This node has no data, and its backup archive may hold a workspace. See the node's log."],
            isBootstrapBlocked: true)
        let hasOtherSeeds = self.seeds.addresses != [self.settings.peerAdvertise ?? self.settings.peerListen]
        let command = "roost node init --new-workspace" + (hasOtherSeeds ? " --confirm \(self.seeds.hash)" : "")
        let advice =
            hasOtherSeeds
            ? "the node joins as soon as a seed has data. If none has, restore the backup, or run on the first seed: "
            : "mount the data volume or restore the backup. For an empty workspace, run: "
        self.logger.warning(
            "Not bootstrapping a new workspace",
            metadata: ["reason": "\(objection)", "advice": "\(advice + command)"])
    }

    private static func every(_ pause: Duration, _ work: @escaping @Sendable () async -> Void) -> Task<Void, Never> {
        Task {
            while !Task.isCancelled {
                await work()
                try? await Task.sleep(for: pause)
            }
        }
    }
}
