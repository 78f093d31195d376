import Identity
import Testing

@testable import Gateway
@testable import RouteKit

@Suite struct TrustedProxiesTests {
    private static func proxies(_ networks: String...) throws -> TrustedProxies {
        TrustedProxies(try networks.map { try #require(TrustedProxies.Network($0)) })
    }

    private func source(peer: String = "10.0.0.1", _ hops: [String], _ schemes: [String] = []) throws -> RequestSource {
        try Self.proxies("10.0.0.0/8", "fd00::/16", "192.0.2.1")
            .source(peer: try #require(ClientAddress(peer)), forwardedFor: hops, forwardedProto: schemes)
    }

    @Test(
        arguments: [
            ([], "10.0.0.1"),
            (["203.0.113.7"], "203.0.113.7"),
            (["198.51.100.9, 203.0.113.7"], "203.0.113.7"),
            (["198.51.100.9, 203.0.113.7,\t10.2.3.4 , 192.0.2.1"], "203.0.113.7"),
            (["198.51.100.9", "203.0.113.7", "fd00::2"], "203.0.113.7"),
            (["203.0.113.7, 192.0.2.2"], "192.0.2.2"),
            (["10.0.0.3, 10.0.0.2"], "10.0.0.3"),
            (["203.0.113.7, ,", ""], "203.0.113.7"),
            (["203.0.113.7:51234"], "203.0.113.7"),
            (["2001:DB8:0::1"], "2001:db8::1"),
            (["[2001:db8::1]"], "2001:db8::1"),
            (["[2001:db8::1]:443"], "2001:db8::1"),
            (["fe80::1%eth0"], "fe80::1"),
            (["::ffff:203.0.113.7"], "203.0.113.7"),
            (["203.0.113.7, [::ffff:10.0.0.2]:80"], "203.0.113.7"),
            (["garbage, 203.0.113.7"], "203.0.113.7"),
            (["203.0.113.7, unknown, 10.0.0.2"], "10.0.0.2"),
        ] as [([String], String)])
    func `the client is the rightmost address that is not trusted`(hops: [String], client: String) throws {
        #expect(try self.source(hops).address.description == client)
    }

    @Test(arguments: [
        "unknown", "example.com", "1.2.3", "1.2.3.256", "0x7f.1", "1.2.3.4:", "1.2.3.4:70000", "1.2.3.4:-1", "[", "[]",
        "[::1", "[::1]x", ":", "%", "1.2.3.4%a", "1.2.3.4 5.6.7.8", "1.2.3.4\0x", String(repeating: "1", count: 8_000),
    ])
    func `an unreadable entry hides those before it`(hop: String) throws {
        #expect(try self.source(["203.0.113.7, \(hop)"]).address.description == "10.0.0.1")
    }

    @Test func `the headers of other peers are ignored`() throws {
        let source = try self.source(peer: "11.0.0.1", ["203.0.113.7"], ["https"])
        #expect(source == RequestSource(address: try #require(ClientAddress("11.0.0.1"))))
    }

    @Test(
        arguments: [
            ("203.0.113.7", ["HTTPS"], "https"), ("203.0.113.7", ["wss"], "https"), ("", ["https"], "https"),
            ("203.0.113.7", ["https", "http"], "http"), ("203.0.113.7, 10.0.0.2", ["https, http"], "https"),
            ("203.0.113.7, 10.0.0.2", ["https"], "https"), ("203.0.113.7", ["javascript"], nil),
        ] as [(String, [String], String?)])
    func `the scheme is that of the client's hop`(hops: String, schemes: [String], scheme: String?) throws {
        #expect(try self.source([hops], schemes).scheme == scheme)
    }

    @Test(arguments: [
        ("0.0.0.0/0", "203.0.113.7", true), ("0.0.0.0/0", "2001:db8::1", false), ("::/0", "2001:db8::1", true),
        ("::/0", "203.0.113.7", false), ("172.16.0.0/12", "172.31.255.255", true),
        ("172.16.0.0/12", "172.32.0.0", false),
        ("127.0.0.1", "::ffff:127.0.0.1", true), ("::ffff:10.0.0.0/104", "10.9.9.9", true), ("::1", "::2", false),
    ])
    func `a network contains its addresses`(network: String, address: String, isContained: Bool) throws {
        #expect(try Self.proxies(network).contains(try #require(ClientAddress(address))) == isContained)
    }

    @Test(arguments: [
        "", "/", "/8", "10.0.0.0/", "10.0.0.0/33", "10.0.0.0/-1", "10.0.0.0/8/8", "::/129", "proxy.example",
    ])
    func `a malformed network is refused`(text: String) {
        #expect(TrustedProxies.Network(text) == nil)
    }

    @Test func `sockets behind a proxy are limited by client, and the proxy is not`() async throws {
        let proxies = try Self.proxies("127.0.0.1")
        try await SocketScene.run { settings in
            settings.trustedProxies = proxies
            settings.limits.connectionsPerAddressMax = 1
        } _: { scene in
            var clients: [SocketTestClient] = []
            var statuses: [String] = []
            for address in ["203.0.113.1", "203.0.113.2", "203.0.113.1"] {
                let client = try await SocketTestClient.connect(port: scene.port)
                clients.append(client)
                try await client.send(text: SocketTestClient.handshake(headers: "X-Forwarded-For: \(address)\r\n"))
                statuses.append(String(try await client.readHead().dropFirst("HTTP/1.1 ".count).prefix(3)))
            }
            #expect(statuses == ["101", "101", "503"])
            for client in clients { await client.close() }
        }
    }
}
