import ClusterModel
import HTTPTypes
import Hummingbird
import NIOCore
import Testing

@testable import AuthAPI
@testable import Gateway
@testable import RouteKit

/// The cookie of a session where nodes have addresses of their own.
@Suite struct SessionCookieTests {
    @Test(
        arguments: [
            (["https://n1.chat.example", "https://n2.chat.example:8443"], .domain("chat.example")),
            (["https://chat.example", "https://n2.chat.example"], .domain("chat.example")),
            (["http://127.0.0.1:8081", "http://127.0.0.1:8082"], .host),
            (["http://[::1]:8081", "http://[::1]"], .host),
            (["http://10.0.0.1", "http://10.0.0.2"], nil),
            (["https://chat.example", "https://talk.example"], nil),
            (["https://n1.chat.example", "http://n2.chat.example"], nil),
        ] as [([String], CookieScope?)])
    func `a cookie is for all addresses or for none`(origins: [String], scope: CookieScope?) {
        #expect(CookieScope(origins) == scope)
    }

    private static func nodes(_ addresses: String...) -> NodeOrigins {
        let nodes = addresses.enumerated().map { number, address in
            NodeRecord(
                id: NodeID(high: 1, low: UInt64(number)), name: "n\(number)",
                address: PeerAddress(host: "127.0.0.1", port: 1), clientAddress: address, state: .active,
                boot: BootCounter(1))
        }
        return NodeOrigins(NodeRegistry(epoch: .zero, nodes: nodes))
    }

    private static func request(to host: String, from origin: String, cookie: String? = nil) -> Request {
        var fields: HTTPFields = [.origin: origin]
        fields[.cookie] = cookie
        let head = HTTPRequest(
            method: .post, scheme: "https", authority: host, path: "/auth/login", headerFields: fields)
        return Request(head: head, body: RequestBody(buffer: ByteBuffer()))
    }

    @Test func `a domain's cookie is set once the browser has taken one, and is good at every node`() throws {
        let nodes = Self.nodes("https://n1.chat.example", "https://n2.chat.example")
        let (first, page) = ("n1.chat.example", "https://n1.chat.example")
        let login = Self.request(to: first, from: page)
        let cookie = try #require(SessionCookie(login, nodes, cluster: "abc"))
        #expect(!cookie.isTaken(login, cluster: "abc"))
        let trial = try #require(SessionCookie.trial(nodes, cluster: "abc"))
        #expect(trial.hasSuffix("; HttpOnly; SameSite=Strict; Domain=chat.example; Secure"))
        let tried = Self.request(to: first, from: page, cookie: String(trial.prefix { $0 != ";" }))
        #expect(cookie.isTaken(tried, cluster: "abc") && cookie.join("a", tried).isEmpty)

        let token = "rt_" + String(repeating: "a", count: 40) + String(repeating: "b", count: 24)
        let (rest, field) = cookie.split(token)
        let later = Self.request(to: "n2.chat.example", from: page, cookie: String(field.prefix { $0 != ";" }))
        #expect(try #require(SessionCookie(later, nodes, cluster: "abc")).join(rest, later) == [token])
    }

    @Test(
        arguments: [
            ("https://n1.chat.example", "https://evil.example"), ("https://n1.chat.example", "null"),
            ("https://n1.other.example", "https://n2.chat.example"),
        ])
    func `pages of other sites have none`(node: String, page: String) {
        let nodes = Self.nodes(node, "https://n2.chat.example")
        #expect(SessionCookie(Self.request(to: String(node.dropFirst(8)), from: page), nodes, cluster: "abc") == nil)
    }
}
