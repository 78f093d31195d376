import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Identity
import Logging

/// What people and programs do with the product, each as one call: over REST and the socket, and for whoever comes by
/// another way. A use case that takes several commands knows their order, and what to do when it is cut off.
///
/// All of them throw `Problem`, which says in words what is wrong, and `ServiceError`.
package struct ChatActions: Sendable {
    package let chat: any ChatService
    package let now: @Sendable () -> Timestamp
    package var faults: UseCaseFaults = []

    package init(_ chat: any ChatService, now: @escaping @Sendable () -> Timestamp) {
        self.chat = chat
        self.now = now
    }

    var runtime: any Runtime { self.chat.runtime }

    package func secrets() throws(Problem) -> SigningKeys {
        guard let keys = self.chat.directory.signingKeys(at: self.now()) else { throw Problem(.notReady) }
        return keys
    }

    // MARK: Asking the cluster

    /// The answer, or the refusal as the problem that it is.
    package func answer<Asked: Query>(
        _ query: Asked, _ consistency: Consistency = .linearizable
    ) async throws -> Asked.Answer {
        do throws(ServiceError) {
            return try await self.chat.answer(query, consistency: consistency)
        } catch .refused(let refusal) {
            throw Problem(refusal)
        }
    }

    @discardableResult
    package func perform<Asked: Command>(_ command: Asked) async throws -> Asked.Answer {
        do throws(ServiceError) {
            return try await self.chat.perform(command)
        } catch .refused(let refusal) {
            throw Problem(refusal)
        }
    }

    /// Tries again if the command was declined at once. After a long wait for a shard, another would only delay the client.
    ///
    /// An unknown outcome is final here: that attempt could still be applied after a second one was acknowledged.
    @discardableResult
    package func performRepeatedly<Asked: Command>(_ command: Asked) async throws -> Asked.Answer {
        let began: Duration = self.runtime.uptime
        for pause in [Duration.milliseconds(50), .milliseconds(200)] {
            do {
                return try await self.perform(command)
            } catch let error as ServiceError where error != .outcomeUnknown && error != .foreignAnswer {
                guard self.runtime.uptime - began < .seconds(1) else { throw error }
                try await self.runtime.sleep(for: pause)
            }
        }
        return try await self.perform(command)
    }

    /// For commands whose one rule for values is about `field`: the log judges by its own clock.
    package func performRepeatedly<Asked: Command>(_ command: Asked, onInvalid field: FieldError) async throws
        -> Asked.Answer
    {
        do {
            return try await self.performRepeatedly(command)
        } catch let problem as Problem where problem.code == .invalid {
            throw Problem([field])
        }
    }

    /// For what the cluster does later by itself where this fails.
    package func performBestEffort(_ command: some Command, _ logger: Logger) async {
        do throws(ServiceError) {
            _ = try await self.chat.perform(command)
        } catch {
            logger.debug("Cleanup deferred", metadata: ["error": "\(error)"])
        }
    }

    package func user(_ id: UserID, _ consistency: Consistency = .linearizable) async throws -> UserRecord {
        try await self.answer(GetUser(id), consistency)
    }

    /// The channel as `viewer` sees it.
    package func channel(
        _ channel: ChannelID, viewer: Principal, _ consistency: Consistency = .linearizable
    ) async throws -> ChannelView {
        try await self.answer(GetChannel(channel, viewer: viewer), consistency)
    }

    /// The states of `channels` that `viewer` may see, in the order of `channels`: one query for each shard.
    package func channels(
        _ channels: [ChannelID], viewer: Principal, _ consistency: Consistency
    ) async throws -> [ChannelView] {
        try await self.gather(channels) { try await self.answer(GetChannels($0, viewer: viewer), consistency) }
    }

    /// As `channels`, without those of unavailable shards.
    package func availableChannels(
        _ channels: [ChannelID], viewer: Principal, _ consistency: Consistency, forSidebar: Bool = false
    ) async throws -> Partial<[ChannelView]> {
        let chat = self.chat
        let version = chat.directory.registry.activeVersion
        let found = try await chat.askAvailable(chat.groupedByShard(channels), consistency: consistency) {
            reads, group -> PendingResult<[ChannelView]> in
            guard forSidebar, version >= .third else { return reads.add(GetChannels(group, viewer: viewer)) }
            return version >= .fifth
                ? reads.add(GetChannelsWithCalls(group, viewer: viewer)).map { $0.channels }
                : reads.add(GetSidebarChannels(group, viewer: viewer)).map { $0.channels }
        }
        let views = Dictionary(found.available.joined().map { ($0.channel.id, $0) }) { first, _ in first }
        return Partial(channels.compactMap { views[$0] }, unavailable: found.unavailable)
    }

    /// As `channels`, with what a list of conversations shows beside each, once every node knows the question.
    package func ownChannels(
        _ channels: [ChannelID], viewer: Principal, _ consistency: Consistency
    ) async throws -> [ChannelView] {
        guard self.chat.directory.registry.activeVersion >= .third else {
            return try await self.channels(channels, viewer: viewer, consistency)
        }
        return try await self.gather(channels) {
            try await self.answer(GetSidebarChannels($0, viewer: viewer), consistency).channels
        }
    }

    private func gather(
        _ channels: [ChannelID], _ ask: @escaping @Sendable ([ChannelID]) async throws -> [ChannelView]
    ) async throws -> [ChannelView] {
        let groups: [[ChannelID]] = self.chat.groupedByShard(channels)
        var found: [ChannelID: ChannelView] = [:]
        try await withThrowingTaskGroup(of: [ChannelView].self) { tasks in
            for group in groups { tasks.addTask { try await ask(group) } }
            for try await views in tasks { for view in views { found[view.channel.id] = view } }
        }
        return channels.compactMap { found[$0] }
    }

    /// The same id for every request of a user with this idempotency key. Random without a key.
    package func newID<ID: PrefixedID>(by user: UserID, key: String?) throws -> ID {
        guard let key else { return self.newID() }
        return try self.secrets().lasting.derivedID(user: user, idempotencyKey: key)
    }

    package func newID<ID: PrefixedID>() -> ID {
        var generator: RuntimeGenerator = self.runtime.generator
        return ID(now: self.now(), using: &generator)
    }
}
