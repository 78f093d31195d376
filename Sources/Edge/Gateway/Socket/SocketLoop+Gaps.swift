// Sockets that may have missed a notice are asked to reconnect, because every client reads its state again from `ready`.

import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import DequeModule

/// The sockets of one loop that must reconnect. They keep working until their turn.
struct StaleSockets {
    /// In one tick, so that the clients return at a rate that the cluster can serve.
    static let dismissalsMax = 100

    var queue: Deque<UInt64> = []
    var probesInFlight = 0
}

extension SocketLoop {
    func take(_ gap: NoticeGap) {
        self.inSlices(Array(self.sockets.values)) { socket in
            guard !socket.isStale, socket.actor != nil, self.concerns(gap, socket) else { return }
            socket.isStale = true
            self.stale.queue.append(socket.id)
        }
    }

    private func concerns(_ gap: NoticeGap, _ socket: ClientSocket) -> Bool {
        let service = self.services.service
        if gap.concerns(socket.user, in: socket.channels.lazy.map { service.shard(of: $0) }) { return true }
        guard gap.channelShard != nil else { return false }
        // The channels of a socket that is still loading are not known yet.
        return !socket.hasEntered || (socket.watchesProfiles && !socket.watched.isDisjoint(with: gap.users))
    }

    /// Closes a socket only once its user's shard responds. Before that, the client could not open another.
    func dismissStaleSockets() {
        let count = min(self.stale.queue.count, StaleSockets.dismissalsMax - self.stale.probesInFlight)
        let service = self.services.service
        for _ in 0..<count {
            let id = self.stale.queue.removeFirst()
            guard let socket = self.sockets[id], socket.isOpen else { continue }
            let user = socket.user
            self.stale.probesInFlight += 1
            self.services.run {
                let responds = (try? await service.ask(GetProfile(user), consistency: .linearizable)) != nil
                self.call { $0.probedShard(of: id, responds: responds) }
            }
        }
    }

    private func probedShard(of id: UInt64, responds: Bool) {
        self.stale.probesInFlight -= 1
        guard let socket = self.sockets[id] else { return }
        guard responds, socket.hasEntered else { return self.stale.queue.append(id) }
        socket.dismiss(delayMilliseconds: 0)
    }
}

extension ClientSocket {
    /// Asks the client to reconnect after the delay, and closes at once.
    func dismiss(delayMilliseconds: Int) {
        self.step(.news(ServerFrame.reconnect(delayMilliseconds: delayMilliseconds)))
        self.step(.end(.tryAgainLater))
    }
}
