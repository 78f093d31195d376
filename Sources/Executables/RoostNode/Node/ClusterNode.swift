import AppsAPI
import BackupWriter
import BotRights
import ChatMachine
import ChatModel
import ChatService
import ClusterActors
import ClusterModel
import FileStore
import Foundation
import Gateway
import Identity
import LDAP
import Logging
import Mail
import Membership
import NIOCore
import NIOPosix
import OutgoingWebhooks
import PeerTransport
import Placement
import Push
import Raft
import Replication
import Routing
import SWIM
import SlackApps
import Telemetry
import WriteAheadLog

/// What a node has once it belongs to a cluster: actors, gossip, replicas, router.
final class ClusterNode: Sendable {
    let identity: NodeIdentity
    let router: ShardRouter
    let identityFile: IdentityFile
    let nonce: UInt64
    let host: ReplicationHost
    let files: NodeFiles
    let webhooks: WebhookClient
    let backup: BackupService
    private let gossip: GossipShell
    let system: ClusterActorSystem
    private let actors: NodeActors
    private let loopGroup: MultiThreadedEventLoopGroup
    let logger: Logger

    /// Builds the parts, opens the disk and begins to speak as a member.
    ///
    /// - Parameter link: the actor system that the join was asked through, so that there is only one.
    init(
        identity: NodeIdentity, identityFile: IdentityFile, dataDirectory: String, bucket: BucketSettings?,
        backup: BackupSettings?, system: ClusterActorSystem,
        transport: PeerTransport, peers: PeerKeeper, loopGroup: MultiThreadedEventLoopGroup, executor: LoopExecutor,
        advertised: PeerAddress, steward: StewardSettings, upkeep: UpkeepSettings, versions: FeatureRange,
        posts: any OutgoingPosts, mailer: Mailer?,
        push: PushDuty, apps: AppSender, nodeURL: String, syncs: [LDAPSyncDuty], inspector: any FileInspecting,
        usage: @escaping @Sendable () -> NodeUsage?, logger: Logger
    ) async throws {
        self.identity = identity
        self.identityFile = identityFile
        self.nonce = transport.nonce
        self.system = system
        self.loopGroup = loopGroup
        self.logger = logger
        let loop = loopGroup.next()
        let links = NodeLinks(system: system)
        var replication = ReplicationSettings()
        replication.snapshots.bytesPerSecond = Int(upkeep.moveRate.bytes)
        replication.foundsWithChecksums = versions.highest >= .fifth
        let host = ReplicationHost(
            loop: loop, identity: (identity.cluster, identity.node),
            shardMap: ShardMap(shardCount: identity.shardCount),
            dataDirectory: dataDirectory, settings: replication, links: links,
            logger: Logger(label: "roost.replication"),
            fatal: { failure in
                #if DEBUG || ROOST_CHAOS
                    PowerLoss.holdWhoeverNotices()
                #endif
                let message: Logger.Message =
                    if case .diskStalled = failure {
                        "Disk stalled: exiting so that the other nodes take over"
                    } else {
                        "Fatal error; the node is stopping"
                    }
                logger.critical(message, metadata: ["error": "\(failure)"])
                exit(1)
            })
        var routing = RouterSettings()
        routing.steward = steward
        routing.scrubMilliseconds = Int64(upkeep.scrubHours) * 3_600_000
        routing.usage = usage
        let router = ShardRouter(host: host, links: links, settings: routing, logger: Logger(label: "roost.router")) {
            router in
            [
                WebhookActor.host(
                    on: system, router: router, posts: posts, apps: SlackEventSender(transport: apps, nodeURL: nodeURL),
                    readAnswer: HookAnswers.read),
                FileDuty(inspector: inspector),
                FileDrainDuty(system: system),
                BotRightsDuty(),
                push,
            ] + (syncs as [any LeaderDuty]) + (mailer.map { [MailDuty($0) as any LeaderDuty] } ?? [])
        }
        let gossip = GossipShell(
            own: GossipMember(
                id: identity.node, address: advertised, incarnation: Incarnation(boot: identity.boot)),
            cluster: identity.cluster, loop: loop, links: links, logger: Logger(label: "roost.gossip"))
        links.use(gossip)
        self.host = host
        self.router = router
        self.gossip = gossip
        self.webhooks = WebhookClient(router: router, system: system)
        apps.socketMode.join(system) { router.connectedPeers }
        self.actors = NodeActors(router: router, system: system)
        self.files = try NodeFiles(
            dataDirectory: dataDirectory, bucket: bucket, cluster: identity.cluster, router: router, host: host,
            system: system)
        self.backup = BackupService(
            backup, cluster: identity.cluster, router: router, chunks: self.files.store, system: system,
            logger: Logger(label: "roost.backup"))
        system.registerDirect(.raftControl) { _, reader, node in Self.receive(reader, node, host) }
        system.registerDirect(.raftAppend) { _, reader, node in Self.receive(reader, node, host) }
        system.registerDirect(.nodeHeartbeat) { _, reader, node in
            var reader = reader
            guard let heartbeat = try? NodeHeartbeat(from: &reader), reader.isAtEnd, heartbeat.from == node else {
                return
            }
            host.received(heartbeat)
            gossip.heard(node)
        }
        system.registerDirect(.nodeStopping) { _, _, node in host.peerIsStopping(node) }
        system.registerDirect(.gossip) { _, reader, node in
            var reader = reader
            if let message = try? SWIMMessage(from: &reader), reader.isAtEnd { gossip.received(message, from: node) }
        }
        peers.becameMember(node: identity.node, host: host, router: router, gossip: gossip, links: links)
        try await loop.submit {
            host.observer = router
            host.onLogSynced = peers.recorder?.logSynced
            router.onRegistry = { peers.registryChanged($0) }
            gossip.onChange = { member, previous in router.presences.gossipChanged(member, from: previous) }
        }.get()
        try await host.start(founding: identity.isFounding)
        gossip.start()
        self.files.start()
        self.backup.start()
        self.registerMetrics(transport: transport)
        _ = executor  // Kept by the system's settings; named here because the actors are pinned to it.
    }

    /// Raft batches that do not decode are dropped like lost ones; the transport has counted their bytes.
    private static func receive(_ reader: ByteReader, _ node: NodeID, _ host: ReplicationHost) {
        var reader = reader
        guard let batch = try? RaftBatch(from: &reader), reader.isAtEnd else { return }
        host.received(batch, from: node)
    }

    func shutdown() async {
        await self.files.stop()
        await self.gossip.leave()
        await self.host.shutdown()
        await self.system.shutdown()
        await self.files.close()
    }
}
