import ClusterModel
import Crypto
import Foundation
import RoostNode
import UseCases

/// Allocates a relay at each `--turn-url` with the secret, as a browser does, and releases it.
struct RelayCheck: DoctorCheck {
    let name = "turn"
    let about = """
        Fails if a relay for calls is unreachable from this machine, or refuses the secret. Warns if there is no \
        relay, or if it needs no credentials.
        """

    func run(_ subject: DoctorSubject) async -> [Finding] {
        let turn = subject.settings.turn
        let findings = await withTaskGroup(of: (Int, Finding).self) { tasks in
            for (index, address) in turn.addresses.enumerated() {
                tasks.addTask { (index, await Self.check(address, turn)) }
            }
            return await tasks.reduce(into: [(Int, Finding)]()) { $0.append($1) }
        }
        let noRelay = Finding.warning(
            "Calls have no relay, so they may fail between different networks.",
            advice: "Install coturn and set --turn-url, unless all callers share a network. See docs/admin/calls.md.")
        return findings.sorted { $0.0 < $1.0 }.map(\.1) + (turn.hasRelay ? [] : [noRelay])
    }

    private static func check(_ address: TURNAddress, _ turn: TURNSettings) async -> Finding {
        do {
            var client = try await STUNClient(address)
            defer { client.close() }
            guard !address.relays else { return try await Self.allocate(at: address, turn, &client) }
            let response = try await client.ask(STUNMessage(.binding))
            return response.isSuccess ? .ok("\(address) responds.") : Self.refusal(response, by: address)
        } catch {
            let advice = "Start coturn, and open its port in the firewall. Browsers must reach it; the node need not."
            // The remedy after the semicolon is for `roost ctl`.
            let cause = NetworkErrors.explain(connecting: error).prefix { $0 != ";" }
            return .failure("\(address): \(cause)", advice: advice)
        }
    }

    private static func allocate(at address: TURNAddress, _ turn: TURNSettings, _ client: inout STUNClient)
        async throws -> Finding
    {
        let overUDP: (STUNMessage.Attribute, [UInt8]) = (.requestedTransport, [17, 0, 0, 0])
        let release: (STUNMessage.Attribute, [UInt8]) = (.lifetime, [0, 0, 0, 0])
        let challenge = try await client.ask(STUNMessage(.allocate, [overUDP]))
        guard !challenge.isSuccess else {
            _ = try await client.ask(STUNMessage(.refresh, [release]))
            return .warning(
                "\(address) relays for anybody, without credentials.",
                advice: "Set use-auth-secret and static-auth-secret in turnserver.conf. See docs/admin/calls.md.")
        }
        guard let realm = challenge[.realm], let nonce = challenge[.nonce] else {
            return Self.refusal(challenge, by: address)
        }
        let now = Timestamp(milliseconds: Int64(Date().timeIntervalSince1970 * 1000))
        let user = turn.credentials(
            for: "doctor", until: now.advanced(byMilliseconds: TURNSettings.credentialMilliseconds))
        let key = STUNMessage.key(username: user.username, realm: realm, password: user.password)
        let proof: [(STUNMessage.Attribute, [UInt8])] = [
            (.username, Array(user.username.utf8)), (.realm, realm), (.nonce, nonce),
        ]
        let response = try await client.ask(STUNMessage(.allocate, [overUDP] + proof), signedWith: key)
        guard response.errorCode != 401 else {
            return .failure(
                "\(address) refuses the secret.",
                advice: "ROOST_TURN_SECRET must equal coturn's static-auth-secret, and both clocks must be right.")
        }
        guard response.isSuccess else { return Self.refusal(response, by: address) }
        _ = try await client.ask(STUNMessage(.refresh, [release] + proof), signedWith: key)
        return .ok("\(address) accepts the secret and allocates a relay.")
    }

    private static func refusal(_ response: STUNMessage, by address: TURNAddress) -> Finding {
        .failure(
            "\(address) refuses the request" + (response.errorCode.map { " with error \($0)." } ?? "."),
            advice: "Read coturn's log, and compare its settings with docs/admin/calls.md.")
    }
}
