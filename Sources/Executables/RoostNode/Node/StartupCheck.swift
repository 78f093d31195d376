import ClusterModel
import PeerTransport

/// Asks every known member about this node before it opens its log.
///
/// Each handshake repeats the check. Without this one, an old copy could win an election with a peer that was down
/// and knows no better, before a better informed peer has responded.
struct StartupCheck {
    /// A silent machine must not keep a node from starting.
    private static let timeout = Duration.seconds(2)

    let transport: PeerTransport
    let standing: PeerStanding
    let history: RunHistory

    func run(asking addresses: Set<PeerAddress>) async throws(IdentityRefusal) {
        var twin: IdentityRefusal?
        for await (address, hello) in self.hellos(from: addresses) {
            if let mark = hello.remembered, self.history.lacks(mark) { throw .outdated }
            twin = twin ?? IdentityRefusal(twin: hello, at: address, of: self.history)
        }
        if let twin { throw twin }
    }

    private func hellos(from addresses: Set<PeerAddress>) -> AsyncStream<(PeerAddress, PeerHello)> {
        let (stream, results) = AsyncStream.makeStream(of: (PeerAddress, PeerHello).self)
        let (transport, standing) = (self.transport, self.standing)
        // A probe cannot be cancelled, so the stream ends without waiting for late ones.
        let timer = Task {
            try? await Task.sleep(for: Self.timeout)
            results.finish()
        }
        Task {
            await withDiscardingTaskGroup { probes in
                for address in addresses {
                    probes.addTask {
                        guard case .success(let hello) = await transport.probe(address, as: standing) else { return }
                        results.yield((address, hello))
                    }
                }
            }
            timer.cancel()
        }
        return stream
    }
}
