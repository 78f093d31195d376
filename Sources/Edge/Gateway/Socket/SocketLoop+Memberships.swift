// Keeps the channels of a socket equal to the memberships of its user.

import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import NIOCore

extension SocketLoop {
    private static let membershipRetryDelay = TimeAmount.seconds(1)
    /// Longer than a feed needs to replace its source.
    private static let leaveTimeout = TimeAmount.seconds(10)

    func joined(_ channel: ChannelID, at seq: UInt64, _ socket: ClientSocket) {
        guard let membership = socket.membership(of: channel) else {
            return self.checkMembership(in: channel, of: socket)
        }
        if membership.joinedSeq < seq { socket.noteRejoin(channel) }
    }

    /// A socket that reads the channel finds its own `member.left` there, after the events that it may still see.
    func left(_ channel: ChannelID, _ socket: ClientSocket) {
        guard let membership = socket.membership(of: channel) else {
            // A read in flight may still find the membership.
            if socket.membershipChecks[channel] != nil { self.checkMembership(in: channel, of: socket) }
            return
        }
        guard membership.place != nil else { return socket.end(channel) }
        self.awaitLeave(of: channel, joinedSeq: membership.joinedSeq, socket: socket.id)
    }

    /// The event never comes if the client unsubscribes first, or if the channel is deleted while the feed has no source.
    private func awaitLeave(of channel: ChannelID, joinedSeq: UInt64, socket id: UInt64) {
        self.loop.scheduleTask(in: Self.leaveTimeout) {
            guard let socket = self.sockets[id], let membership = socket.membership(of: channel),
                membership.joinedSeq == joinedSeq
            else { return }
            guard !membership.isBehind else { return self.awaitLeave(of: channel, joinedSeq: joinedSeq, socket: id) }
            self.checkMembership(in: channel, of: socket)
        }
    }

    /// Asks the channel's shard until it responds, and then joins or leaves as it says.
    func checkMembership(in channel: ChannelID, of socket: ClientSocket) {
        guard socket.isOpen, let actor = socket.actor else { return }
        guard socket.membershipChecks[channel] == nil else {
            socket.membershipChecks[channel] = .outdated
            return
        }
        socket.membershipChecks[channel] = .reading
        let (id, services) = (socket.id, self.services)
        let joinedSeq = socket.membership(of: channel)?.joinedSeq
        services.run {
            do throws(ServiceError) {
                let state = try await services.states(of: [channel], viewer: actor).first
                self.call { $0.checkedMembership(in: channel, since: joinedSeq, state, socket: id) }
            } catch {
                self.loop.scheduleTask(in: Self.membershipRetryDelay) {
                    guard let socket = self.sockets[id] else { return }
                    socket.membershipChecks[channel] = nil
                    self.checkMembership(in: channel, of: socket)
                }
            }
        }
    }

    /// - Parameter joinedSeq: Of the socket's membership when the read began. The result says nothing about a later one.
    private func checkedMembership(
        in channel: ChannelID, since joinedSeq: UInt64?, _ state: ChannelView?, socket id: UInt64
    ) {
        guard let socket = self.sockets[id], socket.isOpen else { return }
        if let joinedSeq, socket.membership(of: channel)?.joinedSeq == joinedSeq, state?.member?.joinedSeq != joinedSeq
        {
            socket.end(channel)
        }
        let isOutdated = socket.membershipChecks.removeValue(forKey: channel) == .outdated
        // The socket may have met its `member.left` during the read, and must not return to that membership.
        if let state, let member = state.member, member.joinedSeq != joinedSeq, socket.membership(of: channel) == nil {
            socket.step(.news(ServerFrame.channelJoined(state, seq: member.joinedSeq)))
            socket.take(
                SocketEntrance.Place(
                    channel: channel, cursor: member.joinedSeq, head: state.channel.seq, joinedSeq: member.joinedSeq,
                    resetHead: nil, memberCount: Int(state.channel.memberCount)))
        }
        guard isOutdated else { return }
        guard let membership = socket.membership(of: channel) else {
            return self.checkMembership(in: channel, of: socket)
        }
        // The user may have left, or left and returned. The channel's events tell that in order.
        socket.noteRejoin(channel)
        self.awaitLeave(of: channel, joinedSeq: membership.joinedSeq, socket: id)
    }
}
