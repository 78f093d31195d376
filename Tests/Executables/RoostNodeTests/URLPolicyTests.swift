import ChatModel
import JSON
import OutboundHTTP
import SignOn
import Testing
import UseCases

@testable import ClientProtocol

/// The callers of `URLParts` accept different URLs, and each difference is released behaviour. Nothing here connects.
struct URLPolicyTests {
    enum Use: CaseIterable { case webhook, redirect, bookmark, origin, base }

    private static let table: [(String, Set<Use>)] = [
        ("https://a.example", Set(Use.allCases)),
        ("https://[::1]:8443", Set(Use.allCases)),
        ("http://localhost:8080", Set(Use.allCases)),
        ("http://a.example", [.webhook, .bookmark, .origin, .base]),
        ("HTTPS://a.example", [.webhook, .redirect]),
        ("https://a.example/b_c", [.webhook, .redirect, .bookmark, .base]),
        ("https://a.example?b", [.webhook, .redirect, .bookmark]),
        ("https://a.example#b", [.webhook, .bookmark]),
        ("https://a.example/b\\c", [.bookmark]),
        ("https://a_b.example", [.webhook, .redirect, .bookmark]),
        ("https://bücher.example", [.bookmark]),
        ("https://a..example", [.redirect, .origin, .base]),
        ("https://[::ffff:192.0.2.1]", [.webhook, .bookmark, .origin, .base]),
        ("https://a.example:0", [.redirect, .bookmark, .origin, .base]),
        ("https://a.example:+1", [.bookmark]),
        ("https://a.example:", [.origin, .base]),
        ("https://a.example:65536", [.origin, .base]),
        ("app://a.example", [.redirect]),
        ("https://user@a.example", []), ("https://a.example\\@b.example", []), ("https://a.example\\b", []),
        ("https://a.example/b c", []), ("https:///a", []), ("https:/a.example", []), ("ftp://a.example", []),
    ]

    private static func accepts(_ url: String, as use: Use) -> Bool {
        let bookmark = JSONObject([.init(name: "title", value: .string("A")), .init(name: "url", value: .string(url))])
        return switch use {
        case .webhook: (try? HookTarget(url)) != nil
        case .redirect: RedirectURI(url) != nil
        case .bookmark: (try? Bookmark(id: "a", bookmark)) != nil
        case .origin: WebAddress.isOrigin(url)
        case .base: WebAddress.isBase(url)
        }
    }

    @Test func `each use of a URL has its own rules`() {
        for (url, uses) in Self.table {
            #expect(Set(Use.allCases.filter { Self.accepts(url, as: $0) }) == uses, "\(url)")
        }
    }

    @Test(arguments: [("127.0.0.1", true), ("127.9.0.10", true), ("0127.0.0.1", false), ("+127.0.0.1", false)])
    func `a provider may use plain HTTP only at an address that is loopback for every resolver`(
        host: String, isAllowed: Bool
    ) {
        #expect(ProtectedURL.isProtected("http://\(host)/") == isAllowed)
    }
}
