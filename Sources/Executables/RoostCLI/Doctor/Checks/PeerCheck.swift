import ClusterModel
import Founding
import Logging
import Membership
import NIOPosix
import PeerTransport
import RoostNode

/// Exchanges hellos with the seeds and with the members that the data directory remembers.
struct PeerCheck: DoctorCheck {
    let name = "peers"
    let about = """
        Fails if a member is unreachable, or has another key, cluster or seed list. Warns if a seed that is not a \
        member is unreachable, or if a peer address leads to loopback.
        """

    func run(_ subject: DoctorSubject) async throws -> [Finding] {
        // The node replaces a damaged history.
        let members = (try? RunHistoryFile(dataDirectory: subject.settings.dataDirectory).load())?.addresses ?? []
        async let mistakes = LoopbackPeers(settings: subject.settings).mistakes(members: members)
        let probed = try await self.probe(members, of: subject)
        return await mistakes.map { .warning($0.reason, advice: $0.advice) } + probed
    }

    private func probe(_ members: [PeerAddress], of subject: DoctorSubject) async throws -> [Finding] {
        let settings = subject.settings
        let own = settings.peerAdvertise ?? settings.peerListen
        var addresses = Set(settings.seeds + members).subtracting([own])
        guard !addresses.isEmpty else { return [.ok("This node has no peers.")] }
        // `KeyCheck` reports a bad key.
        guard let keys = try? ClusterKeys.load(settings.clusterKeyPath) else { return [] }
        // A running node must be reachable at the address that it gives to its peers.
        if subject.running?.isFromRoost == true, own.port != 0 { addresses.insert(own) }
        let seedHash = SeedList(settings.seeds, own: own).hash.rawValue
        // It never listens, and probes without an identity, so no peer takes it for a copy of the node.
        var prober = PeerTransportSettings(
            listen: own, key: keys.presented, nodeName: "doctor", nonce: .random(in: 1 ... .max), seedListHash: seedHash
        )
        prober.secondKey = keys.second
        let transport = try PeerTransport(
            settings: prober,
            group: MultiThreadedEventLoopGroup.singleton,
            logger: Logger(label: "roost.doctor") { _ in SwiftLogNoOpLogHandler() })
        let probes = addresses.sorted { "\($0)" < "\($1)" }.map { address in
            Task {
                switch await transport.probe(address) {
                case .success(let hello): return Self.finding(hello, at: address, subject.identity, seedHash)
                case .failure(let failure):
                    let isOnlySeed = !members.isEmpty && !members.contains(address) && address != own
                    return Self.finding(failure, at: address, isOnlySeed: isOnlySeed)
                }
            }
        }
        var findings: [Finding] = []
        for probe in probes { findings.append(await probe.value) }
        await transport.shutdown()
        return findings
    }

    private static func finding(
        _ hello: PeerHello, at address: PeerAddress, _ identity: NodeIdentity?, _ seedHash: UInt64
    ) -> Finding {
        guard case .member(let cluster, let node, _) = hello.standing else {
            guard identity != nil || hello.seedListHash == seedHash else {
                let advice = "Give every node the same addresses in the same order."
                return .failure("\(address) was started with a different --seeds list.", advice: advice)
            }
            return .ok("\(address) has the same key, and has not joined a cluster yet.")
        }
        guard cluster == identity?.cluster ?? cluster else {
            let advice = "Correct --seeds. To join that cluster instead, empty this node's data directory."
            return .failure("\(address) belongs to another cluster, \(cluster).", advice: advice)
        }
        return .ok("\(address) is \(node == identity?.node ? "this node" : "node \(node)").")
    }

    /// - Parameter isOnlySeed: the address is no member's, so the node does not need it.
    private static func finding(_ failure: DialFailure, at address: PeerAddress, isOnlySeed: Bool) -> Finding {
        let message: String
        let advice: String
        switch failure {
        case .tls where failure.isKeyMismatch:
            return .failure(
                "\(address) has a different cluster key.",
                advice: "Compare 'roost key fingerprint' on both machines. If they agree, compare the clocks.")
        case .refused:
            message = "\(address) refuses the connection."
            advice = "Start that node, or check its --peer-listen."
        case .unreachable(let reason):
            message = "\(address) is unreachable: \(reason.prefix(200))"
            advice = "Check that the name resolves, that the machine is up, and that firewalls allow the port."
        case .handshake(.refusedByPeer(let refusal)), .handshake(.refusedByUs(let refusal)):
            message = "The handshake with \(address) failed: \(refusal.name)."
            advice = "Compare 'roost version' on both machines."
        case .tls, .handshake, .closed:
            message = "\(address) does not respond as a peer port does."
            advice = "Use the node's --peer-listen port, not its --listen port, and check that the node is not hung."
        }
        guard isOnlySeed else { return .failure(message, advice: advice) }
        return .warning(message, advice: "This seed is not a member. If it is gone for good, remove it from --seeds.")
    }
}
