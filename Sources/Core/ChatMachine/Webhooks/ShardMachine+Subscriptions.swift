import ChatModel
import ClusterModel
import Placement

// Which subscriptions hear which channels. Their queues, retries and delivery logs are those of outgoing webhooks.

extension ShardMachine {
    // MARK: In the directory

    /// Tells all shards what an app wants now. Removal also deletes its queues and its delivery log.
    mutating func announceSubscription(of app: BotApp, isRemoved: Bool, _ effects: inout ApplyEffects) {
        var hook = OutgoingHook(subscriptionOf: app)
        if isRemoved { hook.channels = [] }
        for shard in self.map.shardsAndDirectory { self.send(.hookChanged(hook), to: .shard(shard), &effects) }
    }

    /// The place of its queue.
    func subscription(of bot: UserID) -> Int? {
        let (place, isPresent) = self.hookQueues.place(of: HookID(subscriptionOf: bot), by: \.hook.id)
        return isPresent && self.hookQueues[place].hook.isSubscription ? place : nil
    }

    // MARK: In a channel's shard

    /// Finds the channels that the bot is in already. Later changes come from `offerToSubscribers`.
    mutating func addSubscribers(of hook: OutgoingHook, _ effects: inout ApplyEffects) {
        let joined = self.channels.compactMap { $0.value.member(hook.createdBy) == nil ? nil : $0.key }
        for channel in joined.sorted() { self.put(Subscriber(hook.id), in: channel, &effects) }
    }

    mutating func removeSubscribers(of hook: HookID, _ effects: inout ApplyEffects) {
        let heard = self.subscribers.compactMap { $0.value.contains { $0.hook == hook } ? $0.key : nil }
        for channel in heard.sorted() { self.removeSubscriber(hook, from: channel, &effects) }
    }

    /// Follows the memberships of subscribed bots, and queues the event for those that are in its channel.
    mutating func offerToSubscribers(_ event: DurableEvent, in index: ChannelPlace, _ effects: inout ApplyEffects) {
        if case .memberJoined(let user, _) = event.body, self.subscription(of: user) != nil {
            let hook = HookID(subscriptionOf: user)
            var subscriber = self.subscriber(hook, in: event.channel) ?? Subscriber(hook)
            subscriber.join(at: event.seq)
            self.put(subscriber, in: event.channel, &effects)
        }
        self.offerToSubscribers(event.body.kind, event.messageID, &effects)
        if event.seq == 1, self.channels.values[index].record.type == .public {
            self.offerCreation(event.messageID, &effects)
        }
        if case .memberLeft(let user, _) = event.body,
            var subscriber = self.subscriber(HookID(subscriptionOf: user), in: event.channel)
        {
            subscriber.leave(at: event.seq)
            self.put(subscriber, in: event.channel, &effects)
            guard let place = self.subscription(of: user),
                !self.hookQueues[place].lanes.place(of: event.channel, by: \.channel).isPresent
            else { return }
            self.laneClosed(event.channel, of: subscriber.hook, &effects)
        }
    }

    mutating func offerToSubscribers(_ kind: EventKind, _ event: MessageID, _ effects: inout ApplyEffects) {
        guard !self.hookedChannels.isImporting, let subscribers = self.subscribers[event.channel] else { return }
        // Slack also reports these as messages. Only a subscription to `message` includes deletions.
        let isNotice = self.rules >= .fifth && (kind == .memberJoined || kind == .memberLeft)
        for subscriber in subscribers where subscriber.leftAt == nil {
            let (place, isPresent) = self.hookQueues.place(of: subscriber.hook, by: \.hook.id)
            guard isPresent else { continue }
            let isWanted =
                self.hookQueues[place].isSubscribed(to: EventKinds(kind))
                || isNotice && self.hookQueues[place].isSubscribed(to: EventKinds(.messageDeleted))
            guard isWanted else { continue }
            self.enqueue(event, for: place, &effects)
        }
    }

    /// A bot that is not in the new channel gets its first event alone, as if it had left right after it.
    private mutating func offerCreation(_ event: MessageID, _ effects: inout ApplyEffects) {
        guard !self.hookedChannels.isImporting else { return }
        for place in self.hookQueues.indices where self.hookQueues[place].isSubscribed(to: .channelCreated) {
            self.enqueue(event, for: place, &effects)
            var subscriber = Subscriber(self.hookQueues[place].hook.id)
            guard self.subscriber(subscriber.hook, in: event.channel) == nil else { continue }
            subscriber.leave(at: event.seq)
            self.put(subscriber, in: event.channel, &effects)
        }
    }

    /// Notes what the channel's last event has changed.
    mutating func noteUpdate(_ change: ChannelUpdate, in index: ChannelPlace, _ effects: inout ApplyEffects) {
        let channel = self.channels.values[index].record
        for var subscriber in self.subscribers[channel.id] ?? [] where subscriber.leftAt == nil {
            subscriber.note(change, at: channel.seq)
            self.put(subscriber, in: channel.id, &effects)
        }
    }

    /// Nothing of the channel waits for its first attempt any more, so the bot's absences no longer matter.
    mutating func laneClosed(_ channel: ChannelID, of hook: HookID, _ effects: inout ApplyEffects) {
        guard var subscriber = self.subscriber(hook, in: channel), !subscriber.absences.isEmpty else { return }
        guard subscriber.leftAt == nil else { return self.removeSubscriber(hook, from: channel, &effects) }
        subscriber.absences = []
        self.put(subscriber, in: channel, &effects)
    }

    /// Who wrote a message and when, without its content; nil if it was trimmed.
    package func outline(of message: MessageID) -> MessageView? {
        self.find(message).map {
            MessageView(
                id: message, author: $0.author, createdAt: $0.mark.at,
                content: MessageContent(
                    plain: "", clientID: nil, thread: $0.mark.root.map { MessageID(channel: message.channel, seq: $0) })
            )
        }
    }

    func subscriber(_ hook: HookID, in channel: ChannelID) -> Subscriber? {
        self.subscribers[channel]?.first { $0.hook == hook }
    }

    private mutating func put(_ subscriber: Subscriber, in channel: ChannelID, _ effects: inout ApplyEffects) {
        var all = self.subscribers[channel] ?? []
        let (place, isPresent) = all.place(of: subscriber.hook, by: \.hook)
        if isPresent { all[place] = subscriber } else { all.insert(subscriber, at: place) }
        self.subscribers[channel] = all
        let key = RecordKey.of(channel, subscriber.hook)
        self.record(.put(kind: .subscriber, key: key, value: subscriber.encoded), &effects)
    }

    private mutating func removeSubscriber(_ hook: HookID, from channel: ChannelID, _ effects: inout ApplyEffects) {
        let rest = self.subscribers[channel, default: []].filter { $0.hook != hook }
        self.subscribers[channel] = rest.isEmpty ? nil : rest
        self.record(.delete(kind: .subscriber, key: RecordKey.of(channel, hook)), &effects)
    }

    /// - Returns: false for a key that does not fit the value.
    mutating func restoreSubscriber(_ key: [UInt8], _ value: [UInt8]) throws(WireError) -> Bool {
        let subscriber = try Subscriber(encoded: value)
        guard let channel: ChannelID = RecordKey.id(key), key == RecordKey.of(channel, subscriber.hook) else {
            return false
        }
        // Keys come in their order.
        self.subscribers[channel, default: []].append(subscriber)
        return true
    }
}

extension HookQueue {
    /// Mutating, so that the array lends its element instead of copying it.
    mutating func isSubscribed(to events: EventKinds) -> Bool {
        self.hook.isSubscription && self.hook.events.contains(events)
    }
}
