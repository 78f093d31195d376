import NIOCore
import Synchronization

/// Connections without a post, for the next one to the same host. Each was checked when it was opened.
final class KeptConnections: Sendable {
    private struct State {
        var idle: [HookTarget.Origin: [any Channel]] = [:]
        var idleCount = 0
        /// All that are open, to be closed at the end.
        var open: [ObjectIdentifier: any Channel] = [:]
        var isClosed = false
    }

    private static let idleMax = 256
    private let state = Mutex(State())

    /// The one used last: the others may then grow old and close.
    func take(for origin: HookTarget.Origin) -> (any Channel)? {
        self.state.withLock { state in
            while let channel = state.idle[origin]?.popLast() {
                state.idleCount -= 1
                if state.idle[origin]?.isEmpty == true { state.idle[origin] = nil }
                if channel.isActive { return channel }
            }
            return nil
        }
    }

    func keep(_ channel: any Channel, for origin: HookTarget.Origin) {
        let isKept = self.state.withLock { state in
            // One that has closed meanwhile is no longer among the open ones, and nobody would remove it here.
            guard state.open[ObjectIdentifier(channel)] != nil, state.idleCount < Self.idleMax, !state.isClosed else {
                return false
            }
            state.idle[origin, default: []].append(channel)
            state.idleCount += 1
            return true
        }
        if !isKept { channel.close(promise: nil) }
    }

    func opened(_ channel: any Channel, for origin: HookTarget.Origin) {
        let isClosed = self.state.withLock { state in
            state.open[ObjectIdentifier(channel)] = channel
            return state.isClosed
        }
        if isClosed { channel.close(promise: nil) }
        channel.closeFuture.whenComplete { _ in self.forget(channel, of: origin) }
    }

    private func forget(_ channel: any Channel, of origin: HookTarget.Origin) {
        self.state.withLock { state in
            state.open[ObjectIdentifier(channel)] = nil
            guard let index = state.idle[origin]?.firstIndex(where: { $0 === channel }) else { return }
            state.idle[origin]?.remove(at: index)
            state.idleCount -= 1
            if state.idle[origin]?.isEmpty == true { state.idle[origin] = nil }
        }
    }

    /// Ends what is under way, too.
    func close() async {
        let open = self.state.withLock { state in
            state.isClosed = true
            return Array(state.open.values)
        }
        for channel in open { channel.close(promise: nil) }
        for channel in open { await channel.closed() }
    }
}

extension Channel {
    fileprivate func closed() async {
        await withCheckedContinuation { continuation in
            self.closeFuture.whenComplete { _ in continuation.resume() }
        }
    }
}
