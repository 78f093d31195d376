import ClusterModel
import Testing

struct URLPartsTests {
    @Test(
        arguments: [
            ("https://a.example", ["https", nil, "a.example", nil, ""]),
            ("HTTP://A.example:80/b?c#d", ["HTTP", nil, "A.example", "80", "/b?c#d"]),
            ("http://a?b/c", ["http", nil, "a", nil, "?b/c"]),
            ("http://a#@b:1", ["http", nil, "a", nil, "#@b:1"]),
            ("http://u:p@v@a:1/@b", ["http", "u:p@v", "a", "1", "/@b"]),
            ("http://@a:", ["http", "", "a", "", ""]),
            ("http://a:1:2", ["http", nil, "a", "1:2", ""]),
            ("http://[::1]", ["http", nil, "[::1]", nil, ""]),
            ("http://[::1]:8/", ["http", nil, "[::1]", "8", "/"]),
            ("http://a\\b/c://d", ["http", nil, "a\\b", nil, "/c://d"]),
            ("http://a/\u{301}b", ["http", nil, "a", nil, "/\u{301}b"]),
            ("://", ["", nil, "", nil, ""]), ("http:/a", nil), ("", nil),
        ] as [(String, [String?]?)])
    func `a URL is split at its delimiters and not changed`(text: String, parts: [String?]?) {
        let found: [String?]? = URLParts(text).map {
            [$0.scheme, $0.authority.user, $0.authority.host, $0.authority.port, $0.rest]
        }
        #expect(found == parts)
    }

    @Test(
        arguments: [("a:0", 0), ("a:080", 80), ("a:65535", 65535), ("a:65536", nil), ("a:+1", nil), ("a:", nil)]
            as [(String, UInt16?)])
    func `a port number has only digits`(text: String, port: UInt16?) {
        #expect(URLAuthority(text).portNumber == port)
    }

    @Test(arguments: [("[::1]:1", true), ("[::FFFF:1.2.3.4]", true), ("[]", false), ("[::g]", false), ("::1", false)])
    func `an IPv6 host is in brackets`(text: String, isIPv6: Bool) {
        #expect(URLAuthority(text).hasIPv6Host == isIPv6)
    }
}
