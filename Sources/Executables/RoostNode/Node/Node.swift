import AdminAPI
import AppsAPI
import AuthAPI
import BackupWriter
import ChatAPI
import ChatMachine
import ChatService
import ClusterActors
import ClusterModel
import Deliveries
import Descriptors
import FileInspection
import FilesAPI
import Foundation
import Founding
import Gateway
import Hummingbird
import Identity
import LDAP
import LinkPreviews
import Logging
import Mail
import Membership
import NIOCore
import NIOPosix
import OutboundHTTP
import PeerTransport
import Placement
import Push
import Replication
import RouteKit
import Routing
import SCIM
import SignOn
import SlackApps
import Synchronization
import Telemetry
import UnixSignals
import UseCases
import WriteAheadLog

/// One running node: built part by part from the disk upwards, taken down from the sockets downwards.
package final class Node: Sendable {
    private let settings: ServeSettings
    private let logger: Logger
    private let dataDirectory: String
    /// Client and peer connections.
    private let group: MultiThreadedEventLoopGroup
    /// One thread, so that busy clients never delay a heartbeat: all shards, and the connections that Raft speaks over.
    private let replicationLoop: MultiThreadedEventLoopGroup
    private let transport: PeerTransport
    private let peers: PeerKeeper
    let service: NodeService
    private let push: PushSender
    private let apps: AppSender
    private let signOn: SignOnActions
    let gateway: GatewayServer
    private let passwords: PasswordHasher
    private let descriptors: DescriptorReserve
    private let metricsListener: Task<Void, Never>?
    private let redirects: (any Channel)?
    private let httpAddress: String
    private let member = Mutex<ClusterNode?>(nil)

    private init(
        settings: ServeSettings, logger: Logger, dataDirectory: String, group: MultiThreadedEventLoopGroup,
        replicationLoop: MultiThreadedEventLoopGroup, transport: PeerTransport, peers: PeerKeeper, service: NodeService,
        push: PushSender, apps: AppSender, signOn: SignOnActions, gateway: GatewayServer,
        passwords: PasswordHasher, descriptors: DescriptorReserve, metricsListener: Task<Void, Never>?,
        redirects: (any Channel)?, httpAddress: String
    ) {
        self.settings = settings
        self.logger = logger
        self.dataDirectory = dataDirectory
        self.group = group
        self.replicationLoop = replicationLoop
        self.transport = transport
        self.peers = peers
        self.service = service
        self.push = push
        self.apps = apps
        self.signOn = signOn
        self.gateway = gateway
        self.passwords = passwords
        self.descriptors = descriptors
        self.metricsListener = metricsListener
        self.redirects = redirects
        self.httpAddress = httpAddress
    }

    /// Opens the ports and the disk. The node is not a member of anything yet when this returns.
    static func start(_ settings: ServeSettings) async throws -> Node {
        let logger = Logger(label: "roost")
        try OutgoingTLS.trust(settings.caFile)
        let providers = try Providers.make(settings)
        let dataDirectory = try DataDirectory.claim(settings.dataDirectory)
        let refusals = RefusalFile(dataDirectory: dataDirectory)
        refusals.check(logger: logger)
        try ChaosControl.start(
            dataDirectory: dataDirectory, environment: ProcessInfo.processInfo.environment, logger: logger)
        let key = try Self.clusterKey(settings, logger)
        let accessLog = try AccessLogFile.open(settings.accessLog, logger: logger)
        let group = MultiThreadedEventLoopGroup(numberOfThreads: System.coreCount)
        let replicationLoop = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let descriptors = DescriptorReserve(logger: logger)
        descriptors.start(on: group.next())
        let advertised = settings.peerAdvertise ?? settings.peerListen
        let nonce = UInt64.random(in: 1 ... .max)
        let peers = PeerKeeper(logger: logger) { end in
            switch end {
            case .refused(let refusal):
                refusals.refuse(refusal, nonce: nonce, logger: logger)
            case .drained:
                // The orderly way out, which a signal takes, too.
                kill(getpid(), SIGTERM)
            }
        }
        var transportSettings = PeerTransportSettings(
            listen: settings.peerListen,
            advertised: settings.peerListen.port == 0 ? settings.peerAdvertise : advertised,
            key: key, nodeName: "\(advertised)", nonce: nonce,
            seedListHash: SeedList(settings.seeds, own: advertised).hash.rawValue)
        transportSettings.standing = .empty
        if let stored = try IdentityFile(dataDirectory: dataDirectory).load() {
            transportSettings.storedStanding = .member(stored.cluster, stored.node, stored.boot)
        }
        transportSettings.raftLoop = replicationLoop.next()
        transportSettings.prepareListener = { try descriptors.guardListener($0, for: .peers) }
        let transport = try PeerTransport(
            settings: transportSettings, group: group, logger: Logger(label: "roost.peers"),
            onEvent: { peers.handle($0) })
        peers.use(transport)

        // On one loop, the posts of an event to several webhooks share a wake-up, and the log does not wait for them.
        let postLoop = group.next()
        let postSettings = HookSenderSettings(
            allowed: settings.webhookAllow, ports: settings.webhookPorts, authorities: OutgoingTLS.authorities)
        let posts = HookSender(
            settings: postSettings, eventLoopGroup: postLoop,
            executor: LoopExecutor(postLoop), logger: Logger(label: "roost.webhooks"))
        var linkSettings = HookSenderSettings(
            allowed: settings.previewAllow ?? settings.webhookAllow, ports: settings.webhookPorts,
            authorities: OutgoingTLS.authorities)
        linkSettings.timeout = .seconds(5)
        let links =
            settings.linkPreviews
            ? LinkReader(settings: linkSettings, eventLoopGroup: group, logger: Logger(label: "roost.links")) {
                await LinkPicture(encoding: $0)
            } : nil
        let mailStatus = DeliveryStatus(.mail)
        let mailer = try settings.mail.map { mail in
            do {
                return try Mailer(mail, caFile: settings.caFile, retries: settings.deliveryRetries, status: mailStatus)
            } catch {
                throw UsageError("--mail-url: \(mail.server): \(error.localizedDescription)")
            }
        }
        let service = NodeService(
            descriptors: descriptors, posts: posts, links: links, mailer: mailer, providers: providers)
        let now: @Sendable () -> Timestamp = { .wallClock }
        let scim = SCIMServer(service, providers: settings.providers, now: now)
        let signOn = SignOnActions(ChatActions(service, now: now), providers: providers, provisioning: scim)
        let authenticator = Authenticator(directory: { service.directory }, now: now)
        if let tokens = signOn.providerTokens { authenticator.accept(tokens) }
        let push = PushSender(
            settings: settings.push.settings, posts: posts, tls: OutgoingTLS.configuration, status: service.pushStatus,
            directory: { service.directory }, now: now)
        let apps = AppSender(chat: service, settings: postSettings, group: group, logger: Logger(label: "roost.apps"))
        let passwords = PasswordHasher(threadCount: max(System.coreCount - 1, 1))
        let actions = ChatActions(service, now: now)
        let dispatcher = RouteDispatcher(
            actions: actions, authenticator: authenticator,
            limits: RateLimits(areEnforced: settings.rateLimits, now: now))
        var fileSettings = FileSettings()
        fileSettings.fileSizeMax = settings.fileSizeMax.bytes
        fileSettings.userQuota = settings.fileQuota?.bytes
        fileSettings.workspaceQuota = settings.workspaceFileQuota?.bytes
        let storage = FileStorage(actions, store: service, settings: fileSettings)
        let mail = MailAccess(actions, service: mailer)
        let table = RouteTable(joining: [
            .auth(dispatcher, passwords: passwords, signOn: signOn, mail: mail),
            .chat(dispatcher, push: push, links: links),
            .files(dispatcher, storage: storage),
            .apps(
                dispatcher, storage: storage, posts: posts, webhooks: service, apps: apps, socketMode: apps.socketMode,
                version: RoostVersion.text),
            .admin(dispatcher, storage: storage, signOn: signOn, mail: mail, scim: scim, backups: service),
        ])
        var restSettings = RestSettings()
        restSettings.servesMetrics = settings.metricsListen == nil
        restSettings.page = settings.webFolder.map { PageSource.folder($0) } ?? .program
        restSettings.trustedProxies = settings.trustedProxies
        restSettings.accessLog = accessLog
        let router = buildRouter(serving: table, through: dispatcher, settings: restSettings)
        var gatewaySettings = GatewaySettings(
            host: settings.listen.host, port: Int(settings.listen.port),
            tls: settings.tls.map { .init(certificate: $0.certificate, key: $0.key) },
            rateLimits: settings.rateLimits)
        gatewaySettings.trustedProxies = settings.trustedProxies
        gatewaySettings.hasManagedCertificate = settings.acme != nil
        gatewaySettings.accessLog = accessLog
        gatewaySettings.socketMode = apps.socketMode
        gatewaySettings.prepareListener = { try descriptors.guardListener($0, for: .clients) }
        gatewaySettings.isShort = { descriptors.admission(of: .clients) != .admitted }
        let gateway = GatewayServer(
            settings: gatewaySettings,
            service: service, authenticator: authenticator, routes: router.buildResponder(), group: group,
            logger: Logger(label: "roost.gateway"))
        gateway.registerMetrics(in: .shared)
        ProcessMetrics.register(service: service, transport: transport, dataDirectory: dataDirectory)
        let http = try await Self.bind("--listen \(settings.listen)") { try await gateway.start() }
        let redirects = try await Self.startRedirects(
            settings, httpsPort: http.port, gateway: gateway, gatewaySettings: gatewaySettings, service: service,
            group: group)
        return Node(
            settings: settings, logger: logger, dataDirectory: dataDirectory, group: group,
            replicationLoop: replicationLoop, transport: transport,
            peers: peers, service: service, push: push, apps: apps, signOn: signOn, gateway: gateway,
            passwords: passwords,
            descriptors: descriptors,
            metricsListener: try await MetricsListener.start(settings.metricsListen, service: service, group: group),
            redirects: redirects, httpAddress: "\(PeerAddress(host: http.host, port: UInt16(http.port)))")
    }

    /// A single node makes its own key; whoever names a file must have it.
    private static func clusterKey(_ settings: ServeSettings, _ logger: Logger) throws -> ClusterKey {
        do throws(ClusterKeyError) {
            return try ClusterKey.load(settings.clusterKeyPath)
        } catch {
            guard case .missing = error, settings.clusterKeyFile == nil else { throw UsageError("\(error)") }
            guard settings.seeds.count <= 1 else {
                throw UsageError("--cluster-key-file is required with more than one seed; see 'roost key new'")
            }
            let key = ClusterKey.generate()
            try key.save(settings.clusterKeyPath)
            logger.info("Generated a cluster key", metadata: ["file": "\(settings.clusterKeyPath)"])
            return key
        }
    }

    static func bind<Value>(_ what: String, _ work: () async throws -> Value) async throws -> Value {
        do {
            return try await work()
        } catch {
            throw NodeFailure("\(what): \(NetworkErrors.explain(listening: error))")
        }
    }

    // MARK: Life

    /// Becomes a member, serves, and drains when asked to stop. Returns when everything is closed.
    func runUntilStopped() async throws {
        let signals = await UnixSignalsSequence(trapping: .sigterm, .sigint)
        let deadline = StopDeadline(logger: self.logger)
        try await withThrowingTaskGroup(of: Bool.self) { tasks in
            tasks.addTask {
                for await _ in signals { return true }
                return true
            }
            tasks.addTask {
                do {
                    try await self.becomeMember()
                } catch let refusal as IdentityRefusal {
                    RefusalFile(dataDirectory: self.dataDirectory)
                        .refuse(refusal, nonce: self.transport.nonce, logger: self.logger)
                }
                return false
            }
            // A signal, or the end of a drain.
            _ = try await tasks.next()
            deadline.arm()
            tasks.cancelAll()
            // A founding that was cut off by the signal throws its cancellation; there is nothing left to do with it.
            while let _ = try? await tasks.next() {}
        }
        await self.stop(within: deadline)
    }

    /// As the directory knows it.
    private var clientAddress: String { self.settings.publicURL ?? self.httpAddress }

    private func becomeMember() async throws {
        var clearance = BootstrapGate.Clearance.noObjection
        if let identity = try IdentityFile(dataDirectory: self.dataDirectory).load() {
            try self.makeRoomToStart(shardCount: identity.shardCount)
        } else {
            clearance = try await BootstrapGate(
                settings: self.settings, transport: self.transport, service: self.service, logger: self.logger
            ).wait()
        }
        let bound = try await Self.bind("--peer-listen \(self.settings.peerListen)") {
            try await self.transport.start()
        }
        let advertised = self.settings.peerAdvertise ?? bound
        let enlistment = Enlistment(
            settings: self.settings, dataDirectory: self.dataDirectory, transport: self.transport, peers: self.peers,
            service: self.service, push: PushDuty(sender: self.push, retries: self.settings.deliveryRetries),
            apps: self.apps, syncs: LDAPSyncDuty.all(for: self.signOn),
            inspector: FileInspector(store: self.service, scanner: self.settings.scanner, group: self.group),
            advertised: advertised, clientAddress: self.clientAddress, loopGroup: self.replicationLoop,
            logger: self.logger)
        let member = try await self.enlist(enlistment, clearance)
        self.member.withLock { $0 = member }
        let setupCode = SetupCodeFile(dataDirectory: self.dataDirectory)
        let enrolment = Enrolment(
            advertised: advertised, clientAddress: self.clientAddress, registration: self.settings.registration,
            versions: self.settings.versions, zone: self.settings.zone, requiresSetupCode: setupCode.exists)
        let ldapProviders = self.settings.providers.filter { $0.type == .ldap }.map(\.name)
        let recovery = RecoveryAgent(member: member, transport: self.transport, gateway: self.gateway)
        let background = [
            Task { await member.obeyOrders(dataDirectory: self.dataDirectory, recovery, ldapProviders: ldapProviders) },
            Task { await member.awaitFirstAccount(setupCode, marker: self.settings.workspaceMarker) },
            Task { await member.keep(self.reserve) },
            Task { await member.answerStatusRequests(dataDirectory: self.dataDirectory) },
        ]
        defer { for task in background { task.cancel() } }
        try await member.enrol(enrolment)
        try member.refuseUnguardedWorkspace(in: self.dataDirectory, marker: self.settings.workspaceMarker)
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            tasks.addTask {
                while !self.service.readiness.isReady { try await Task.sleep(for: .milliseconds(20)) }
                print("ready node=\(member.identity.node) http=\(self.httpAddress) peers=\(bound)")
                fflush(nil)
                self.push.checkContact()
                // The other task says when to end.
                try await Allocator.releaseAtRest()
            }
            tasks.addTask {
                try await member.stay(enrolment) { isDraining in
                    if isDraining { await self.gateway.drain() } else { try await self.gateway.resume() }
                }
            }
            defer { tasks.cancelAll() }
            try await tasks.next()
        }
        self.logger.info("Drained and removed")
    }

    private var reserve: DiskReserve { DiskReserve(dataDirectory: self.dataDirectory) }

    private func makeRoomToStart(shardCount: Int) throws {
        let bytes = try self.reserve.makeRoomToStart(shardCount: shardCount)
        guard bytes > 0 else { return }
        self.logger.warning("Disk full: starting with a part of the reserve", metadata: ["bytes": "\(bytes)"])
    }

    /// After a crash the log continues in a new segment. On a full disk, only the reserve has room for one.
    private func enlist(_ enlistment: Enlistment, _ clearance: BootstrapGate.Clearance) async throws -> ClusterNode {
        do {
            return try await enlistment.run(clearance)
        } catch ReplicationFailure.log(.disk(let failure)) where [ENOSPC, EDQUOT].contains(failure.errorNumber) {
            let advice =
                try self.reserve.release() > 0
                ? "the disk reserve is now released, so start the node again" : "free space on the volume"
            throw NodeFailure("\(ReplicationFailure.log(.disk(failure))); \(advice)")
        }
    }

    private func stop(within deadline: StopDeadline) async {
        self.logger.info("Shutting down")
        let member = self.member.withLock { $0 }
        await deadline.run("leadership transfer") { await member?.handOver(isConnected: self.peers.isConnected) }
        await deadline.run("client connections") {
            self.redirects?.close(promise: nil)
            await self.gateway.drain()
            await self.gateway.stop()
        }
        // After the clients, so that the final point has every write that this node acknowledged.
        await deadline.run("backup") { await member?.backup.stop() }
        await deadline.run("webhooks") {
            await self.service.posts.shutdown()
            await self.apps.shutdown()
        }
        self.service.links?.shutdown()
        await deadline.run("storage") {
            await member?.shutdown()
            await self.peers.recorder?.flush()
        }
        await deadline.run("peer connections") { await self.transport.shutdown() }
        self.metricsListener?.cancel()
        await self.passwords.shutDown()
        self.descriptors.stop()
        self.logger.info("Stopped")
    }
}
