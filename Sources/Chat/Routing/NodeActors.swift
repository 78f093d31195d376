// The distributed actors of a node: thin shells, pinned to the replication loop, round the router and the host.

import ChatMachine
import ChatModel
import ChatService
import ClusterActors
import ClusterModel
import Distributed
import Logging
import Membership
import Placement
import Presence
import Replication

/// Takes other nodes' commands for shards led here, and the results of this node's own.
package distributed actor RoutingActor {
    package typealias ActorSystem = ClusterActorSystem
    private let router: ShardRouter

    package init(router: ShardRouter, actorSystem: ClusterActorSystem) {
        self.actorSystem = actorSystem
        self.router = router
    }

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        guard __isLocalActor(self), let executor = actorSystem.executor(for: id) else {
            return buildDefaultDistributedRemoteActorExecutor(self)
        }
        return executor.asUnownedSerialExecutor()
    }

    package distributed func submit(_ batch: CommandBatch) { self.router.received(batch) }
    package distributed func results(_ batch: ResultBatch) { self.router.received(batch) }
}

/// The node's inbox for events, and its ear for what other nodes want to hear.
package distributed actor ConnectionActor {
    package typealias ActorSystem = ClusterActorSystem
    private let subscriptions: FeedSubscriptions

    package init(subscriptions: FeedSubscriptions, actorSystem: ClusterActorSystem) {
        self.actorSystem = actorSystem
        self.subscriptions = subscriptions
    }

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        guard __isLocalActor(self), let executor = actorSystem.executor(for: id) else {
            return buildDefaultDistributedRemoteActorExecutor(self)
        }
        return executor.asUnownedSerialExecutor()
    }

    package distributed func deliver(_ batch: FeedBatch) { self.subscriptions.received(batch) }
    package distributed func interest(_ batch: InterestBatch) { self.subscriptions.received(batch) }
}

/// Who is here and who types, as nodes tell each other. The relay hops to its loop by itself:
/// this is no traffic of the hot path.
package distributed actor PresenceActor {
    package typealias ActorSystem = ClusterActorSystem
    private let presences: PresenceRelay

    package init(presences: PresenceRelay, actorSystem: ClusterActorSystem) {
        self.actorSystem = actorSystem
        self.presences = presences
    }

    package distributed func report(_ batch: PresenceReportBatch) { self.presences.received(batch) }
    package distributed func watch(_ batch: PresenceWatchBatch) { self.presences.received(batch) }
    package distributed func update(_ batch: PresenceUpdateBatch) { self.presences.received(batch) }
    package distributed func typing(_ batch: TypingBatch) { self.presences.received(batch) }
    package distributed func signal(_ mail: SignalMail) { self.presences.liveRelay.received(mail) }
    package distributed func stream(_ request: StreamRequest) -> StreamReply {
        self.presences.liveRelay.answer(request)
    }
    package distributed func seats(_ request: SeatRequest) -> SeatReply {
        self.presences.liveRelay.seatRelay.answer(request)
    }
    /// How people are whose shards are led here.
    package distributed func ask(_ question: PresenceQuestion) async -> PresenceReply {
        await self.presences.answer(question)
    }
}

/// The node as others see it: which groups it leads, and what concerns many of them at once.
package distributed actor HostActor {
    package typealias ActorSystem = ClusterActorSystem
    private let router: ShardRouter

    package init(router: ShardRouter, actorSystem: ClusterActorSystem) {
        self.actorSystem = actorSystem
        self.router = router
    }

    package distributed func groups() async -> GroupList { GroupList(groups: await self.router.groupsLedHere()) }
    package distributed func usage() async -> UsageReply { UsageReply(usage: self.router.settings.usage()) }
    package distributed func integrity() async -> IntegrityList {
        IntegrityList(replicas: await self.router.integrityHere(), withStates: self.router.peersReadHealth)
    }
    package distributed func survey() async -> NodeSurvey { await self.router.surveyForPeer() }
    package distributed func clock() async -> Timestamp { self.router.now }
    package distributed func find(_ batch: SearchBatch) async -> SearchReply {
        await withCheckedContinuation { continuation in
            self.router.serve(batch) { continuation.resume(returning: $0) }
        }
    }
    package distributed func rebuildIndices() async -> RebuildReply {
        RebuildReply(shards: UInt16(clamping: await self.router.rebuildIndicesHere()))
    }
}

/// Lets new nodes in, by the directory's log; gossip goes straight to the SWIM shell.
package distributed actor MembershipActor {
    package typealias ActorSystem = ClusterActorSystem
    private let router: ShardRouter

    package init(router: ShardRouter, actorSystem: ClusterActorSystem) {
        self.actorSystem = actorSystem
        self.router = router
    }

    package distributed func join(_ request: JoinRequest) async -> JoinAnswer {
        await self.router.admit(request)
    }

    /// Whom this node's gossip believes gone.
    package distributed func deadMembers() async -> NodeIDList { await self.router.deadMembers() }
}

package struct UsageReply: Wire {
    let usage: NodeUsage?

    init(usage: NodeUsage?) { self.usage = usage }
    package func encode(into writer: inout ByteWriter) { writer.write(self.usage) }
    package init(from reader: inout ByteReader) throws(WireError) { self.init(usage: try reader.readOptional()) }
}

package struct IntegrityList: Wire {
    private(set) var replicas: [ReplicaIntegrity]
    /// The states follow the list, because a node before data version 7 cannot decode them.
    private let withStates: Bool

    init(replicas: [ReplicaIntegrity], withStates: Bool) {
        self.replicas = replicas
        self.withStates = withStates
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.replicas)
        for replica in self.replicas where self.withStates { writer.write(replica.state) }
    }

    package init(from reader: inout ByteReader) throws(WireError) {
        self.replicas = try reader.readArray(bytesEach: 8)
        self.withStates = !reader.isAtEnd
        for index in self.replicas.indices where self.withStates {
            self.replicas[index].state = try reader.readOptional()
        }
    }
}

package struct GroupList: Wire {
    package let groups: [GroupStatus]

    package init(groups: [GroupStatus]) { self.groups = groups }
    package func encode(into writer: inout ByteWriter) { writer.write(self.groups) }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(groups: try reader.readArray(bytesEach: 5))
    }
}

extension ShardRouter {
    /// Registers a node that has proved the cluster key.
    package func admit(_ request: JoinRequest) async -> JoinAnswer {
        guard request.record.state == .joining else { return .refused(Refusal.invalid.rawValue) }
        // The founder has something to decide before anybody else counts.
        guard self.directory.secrets != nil else { return .later }
        // The directory replaces a node of the same address at once: only when that one's process is gone.
        let isTaken = self.directory.registry.nodes.contains { node in
            (node.address == request.record.address || node.name == request.record.name)
                && node.id != request.record.id && node.state != .removed
                && (node.id == self.nodeID || self.links.isConnected(node.id))
        }
        guard !isTaken else {
            self.logger.warning(
                "Join deferred: a running node already uses this address",
                metadata: ["address": "\(request.record.address)", "member": "\(request.record.id.short)"])
            return .later
        }
        do throws(ServiceError) {
            try await self.perform(RegisterNode(request.record))
            return .welcome(self.directory.registry, shardCount: UInt16(self.shardMap.shardCount))
        } catch {
            if case .refused(let refusal) = error { return .refused(refusal.rawValue) }
            return .later
        }
    }
}

/// All actors of one node, at the places where other nodes look for them.
package struct NodeActors: Sendable {
    package let routing: RoutingActor
    package let connection: ConnectionActor
    package let host: HostActor
    package let membership: MembershipActor
    package let presence: PresenceActor

    /// Makes the actors and registers their calls. Before the first peer connects.
    package init(router: ShardRouter, system: ClusterActorSystem) {
        system.register(.routingSubmit, on: RoutingActor.self, sender: { $0.from }) { try await $0.submit($1) }
        system.register(.routingResults, on: RoutingActor.self, sender: { $0.from }) { try await $0.results($1) }
        system.register(.connectionDeliver, on: ConnectionActor.self, sender: { $0.from }) { try await $0.deliver($1) }
        system.register(.connectionInterest, on: ConnectionActor.self, sender: { $0.from }) {
            try await $0.interest($1)
        }
        // Reads go to the loop without a task and a change of threads for each, since people wait for them.
        system.registerDirectCall(.persistenceRead) { (_, request: ReadRequest, answer) in
            router.serve(request) { reply in
                // Long answers are not written on the loop that all shards share.
                guard router.isOnLoop else { return answer.answer(reply) }
                Task { answer.answer(reply) }
            }
        }
        system.registerDirectCall(.persistenceReadBatch) { (_, batch: ReadBatch, answer) in
            router.serve(batch) { reply in
                guard router.isOnLoop else { return answer.answer(reply) }
                Task { answer.answer(reply) }
            }
        }
        system.register(.presenceReport, on: PresenceActor.self, sender: { $0.from }) { try await $0.report($1) }
        system.register(.presenceWatch, on: PresenceActor.self, sender: { $0.from }) { try await $0.watch($1) }
        system.register(.presenceUpdate, on: PresenceActor.self, sender: { $0.from }) { try await $0.update($1) }
        system.register(.ephemeralTyping, on: PresenceActor.self, sender: { $0.from }) { try await $0.typing($1) }
        system.register(.liveSignal, on: PresenceActor.self, sender: { $0.from }) { try await $0.signal($1) }
        system.register(.liveStream, on: PresenceActor.self, sender: { $0.from }) { try await $0.stream($1) }
        system.register(.liveSeats, on: PresenceActor.self, sender: { $0.from }) { try await $0.seats($1) }
        system.register(.presenceAsk, on: PresenceActor.self, sender: { $0.from }) { try await $0.ask($1) }
        system.register(.hostGroups, on: HostActor.self) { try await $0.groups() }
        system.register(.hostUsage, on: HostActor.self) { try await $0.usage() }
        system.register(.hostIntegrity, on: HostActor.self) { try await $0.integrity() }
        system.register(.hostSurvey, on: HostActor.self) { try await $0.survey() }
        system.register(.hostClock, on: HostActor.self) { try await $0.clock() }
        system.register(.hostFind, on: HostActor.self) { try await $0.find($1) }
        system.register(.hostRebuildIndices, on: HostActor.self) { try await $0.rebuildIndices() }
        system.register(.membershipDead, on: MembershipActor.self) { try await $0.deadMembers() }
        system.register(.membershipJoin, on: MembershipActor.self) { try await $0.join($1) }
        self.routing = system.host(.routing) { RoutingActor(router: router, actorSystem: system) }
        self.connection = system.host(.connection) {
            ConnectionActor(subscriptions: router.subscriptions, actorSystem: system)
        }
        self.host = system.host(.host) { HostActor(router: router, actorSystem: system) }
        self.membership = system.host(.membership) { MembershipActor(router: router, actorSystem: system) }
        self.presence = system.host(.presence) { PresenceActor(presences: router.presences, actorSystem: system) }
    }
}
