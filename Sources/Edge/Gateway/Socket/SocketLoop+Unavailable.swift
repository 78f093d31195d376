// Sockets while parts of the cluster are unavailable: they wait for stopped channels, and leave a node that is cut off.

import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import NIOCore

/// One of a socket's channels whose shard was unavailable when the socket opened.
struct UnavailableChannel: Sendable {
    /// The last event that the client has or does not need. nil if unknown: the client must then read the history.
    var resume: Int64?
    var isOfOtherCluster = false
    var isMuted = false
    var isSubscribed = true
}

/// The sockets of one loop that wait for a shard.
struct ShardWaiters {
    var sockets: Set<UInt64> = []
    var isProbing = false
}

extension SocketLoop {
    // MARK: Stopped channels

    func awaitChannels(of socket: ClientSocket) {
        guard let actor = socket.actor, !socket.unavailable.isEmpty else { return }
        // Without a resume point the socket begins where a surviving replica stands, so that it misses nothing later.
        let fresh = socket.unavailable.filter { $0.value.resume == nil }.map(\.key)
        let (id, services) = (socket.id, self.services)
        services.run {
            let known = try? await services.ownChannels(fresh, viewer: actor, consistency: .local)
            self.call { loop in
                guard let socket = loop.sockets[id] else { return }
                for state in known?.available.channels ?? [] {
                    socket.unavailable[state.channel.id]?.resume = Int64(clamping: state.channel.seq)
                }
                loop.wait(socket, for: Array(socket.unavailable.keys))
            }
        }
    }

    private func wait(_ socket: ClientSocket, for channels: [ChannelID]) {
        for channel in channels {
            self.waiters[self.services.service.shard(of: channel), default: ShardWaiters()].sockets.insert(socket.id)
        }
    }

    func stopWaiting(_ socket: ClientSocket) {
        for channel in socket.unavailable.keys {
            self.waiters[self.services.service.shard(of: channel)]?.sockets.remove(socket.id)
        }
    }

    private func unavailableChannels(of socket: ClientSocket, in shard: ShardID) -> [ChannelID] {
        socket.unavailable.keys.filter { self.services.service.shard(of: $0) == shard }
    }

    /// One read for each shard, however many sockets wait for it.
    func probeStoppedShards() {
        for (shard, waiters) in self.waiters where !waiters.isProbing {
            guard let socket = waiters.sockets.first.flatMap({ self.sockets[$0] }), let actor = socket.actor,
                let channel = self.unavailableChannels(of: socket, in: shard).first
            else {
                if self.waiters[shard]?.sockets.popFirst() == nil { self.waiters[shard] = nil }
                continue
            }
            self.waiters[shard]?.isProbing = true
            let services = self.services
            services.run {
                let isBack = (try? await services.states(of: [channel], viewer: actor)) != nil
                self.call { $0.probed(shard, isBack: isBack) }
            }
        }
    }

    private func probed(_ shard: ShardID, isBack: Bool) {
        self.waiters[shard]?.isProbing = false
        guard isBack, let waiters = self.waiters.removeValue(forKey: shard) else { return }
        self.inSlices(Array(waiters.sockets)) { id in
            guard let socket = self.sockets[id], let actor = socket.actor else { return }
            let (channels, services) = (self.unavailableChannels(of: socket, in: shard), self.services)
            services.run {
                let found = try? await services.ownChannels(channels, viewer: actor)
                self.call { $0.returned(channels, found, socket: id) }
            }
        }
    }

    private func returned(_ channels: [ChannelID], _ found: Partial<GetOwnChannels.Answer>?, socket id: UInt64) {
        guard let socket = self.sockets[id], socket.isOpen else { return }
        guard let found, found.unavailable.isEmpty else { return self.wait(socket, for: channels) }
        let states = Dictionary(found.available.channels.map { ($0.channel.id, $0) }) { first, _ in first }
        for channel in channels {
            guard let awaited = socket.unavailable.removeValue(forKey: channel) else { continue }
            guard let state = states[channel], let member = state.member else {
                if socket.membership(of: channel) == nil { socket.say(ServerFrame.channelLeft(channel)) }
                continue
            }
            let threads = found.available.unreadThreads.filter { $0.channel == channel }
            socket.say(ServerFrame.channelAvailable(state, isMuted: awaited.isMuted, unreadThreads: threads))
            guard socket.membership(of: channel) == nil else { continue }
            guard awaited.isSubscribed else {
                socket.memberships[channel] = ClientSocket.Membership(place: nil, joinedSeq: member.joinedSeq)
                continue
            }
            socket.enter(
                awaited.isOfOtherCluster || awaited.resume == nil
                    ? SocketEntrance.Place(resetting: state, member)
                    : SocketEntrance.Place(
                        state, member, resume: awaited.resume, missedMax: self.services.settings.missedEventsMax))
        }
    }

    // MARK: Channels that stop under an open socket

    func followStoppedShards() {
        let stopped = self.services.service.stoppedShards
        guard stopped != self.stoppedShards else { return }
        self.stoppedShards = stopped
        self.inSlices(self.sockets.values.filter(\.hasEntered)) { self.announceStops(to: $0) }
    }

    /// The subscriptions stay as they are, so their events continue by themselves.
    func announceStops(to socket: ClientSocket) {
        guard socket.isOpen, !self.stoppedShards.isEmpty || !socket.announcedStops.isEmpty else { return }
        let stopped = socket.channels.filter { self.stoppedShards.contains(self.services.service.shard(of: $0)) }
            .sorted()
        guard stopped != socket.announcedStops else { return }
        socket.announcedStops = stopped
        socket.say(ServerFrame.channelsStopped(stopped))
    }

    // MARK: A node that is not ready

    /// Its sockets would answer pings and deliver nothing.
    func dismissIfNotReady() {
        guard !self.services.service.isReady else { return self.notReadySince = nil }
        let now = SocketServices.now().uptime
        let since = self.notReadySince ?? now
        self.notReadySince = since
        let settings = self.services.settings
        // A node whose directory is behind cannot tell who may still listen.
        let isBehind: Bool = self.services.service.directoryCopy == .behind
        guard isBehind || now - since >= settings.notReadyMilliseconds else { return }
        self.inSlices(self.sockets.values.filter(\.hasEntered)) { socket in
            socket.dismiss(delayMilliseconds: Int.random(in: 0...Int(settings.drainMilliseconds)))
        }
    }
}
