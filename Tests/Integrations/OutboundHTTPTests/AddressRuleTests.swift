import Testing

@testable import OutboundHTTP

struct AddressRuleTests {
    @Test(arguments: [
        ("0.0.0.0", "unspecified"), ("0.1.2.3", "unspecified"), ("10.0.0.7", "private"), ("172.16.0.1", "private"),
        ("172.31.255.255", "private"), ("192.168.1.1", "private"), ("100.64.0.1", "carrier"),
        ("100.127.255.255", "carrier"), ("127.0.0.1", "loopback"), ("127.255.0.1", "loopback"),
        ("169.254.1.1", "link-local"), ("169.254.169.254", "metadata"), ("100.100.100.200", "metadata"),
        ("168.63.129.16", "metadata"), ("192.0.0.8", "reserved"), ("192.0.2.1", "documentation"),
        ("198.51.100.1", "documentation"), ("203.0.113.9", "documentation"), ("198.18.0.1", "benchmark"),
        ("198.19.255.255", "benchmark"), ("224.0.0.1", "multicast"), ("239.255.255.250", "multicast"),
        ("240.0.0.1", "reserved"), ("255.255.255.255", "reserved"),
        ("::", "unspecified"), ("::1", "loopback"), ("::7f00:1", "IPv4"), ("::ffff:10.0.0.1", "IPv4"),
        ("::ffff:8.8.8.8", "IPv4"), ("64:ff9b::a00:1", "IPv4"), ("64:ff9b:1::1", "IPv4"), ("2002:a00:1::1", "IPv4"),
        ("2001::1", "IPv4"), ("2001:2::1", "benchmark"), ("2001:20::1", "reserved"), ("2001:db8::1", "documentation"),
        ("3fff::1", "documentation"), ("fc00::1", "private"), ("fd12:3456::1", "private"),
        ("fd00:ec2::254", "metadata"), ("fe80::1", "link-local"), ("fec0::1", "private"), ("ff02::1", "multicast"),
        ("100::1", "reserved"), ("4000::1", "reserved"),
    ])
    func `special addresses are refused, and called what they are`(text: String, word: String) throws {
        let kind = AddressRange.kind(of: try #require(IPAddress(text)))
        #expect(kind?.contains(word) == true, "\(kind ?? "nil")")
    }

    @Test(arguments: [
        "1.1.1.1", "9.255.255.255", "11.0.0.0", "100.63.255.255", "100.128.0.0", "126.255.255.255", "128.0.0.0",
        "172.15.255.255", "172.32.0.0", "192.167.255.255", "198.17.255.255", "198.20.0.0", "223.255.255.255",
        "2001:200::1", "2001:4860:4860::8888", "2003::1", "2606:4700::1111", "3ffe::1",
    ])
    func `their neighbours are not`(text: String) throws {
        #expect(AddressRange.kind(of: try #require(IPAddress(text))) == nil)
    }

    @Test(arguments: [
        "127.0.0.1", "0x7f.1", "2130706433", "0x7f000001", "017700000001", "127.1", "127.0.1", "0177.0.0.1",
        "127.0.0.1.", "0x7F.0x0.0x0.0x1",
    ])
    func `every way to write an address means that address`(host: String) throws {
        #expect(try HookTarget("https://\(host)/").origin.host == .address(.v4(0x7F00_0001)))
        let rule = AddressRule(allowed: [])
        #expect(
            rule.complaint(about: "https://\(host)/x")?.sentence
                == "127.0.0.1 is a loopback address. An operator can allow it with --webhook-allow 127.0.0.1:443.")
    }

    @Test(
        arguments: [
            ("https://example.com/hooks?a=b", nil), ("https://example.com:8443", nil), ("HTTPS://Example.COM", nil),
            ("https://[2606:4700::1111]/", nil), ("https://1.1.1.1/", nil), ("https://xn--bcher-kva.example/", nil),
            ("http://10.0.0.7:9000/", nil), ("https://10.0.0.7:9000/", nil), ("http://db.internal:9000/", nil),
            ("http://localhost:9001/", nil), ("http://[::1]:9002/", nil),
            (
                "http://10.0.0.7/",
                "10.0.0.7 is a private address. An operator can allow it with --webhook-allow 10.0.0.7:80."
            ),
            (
                "http://10.0.0.8:9000/",
                "10.0.0.8 is a private address. An operator can allow it with --webhook-allow 10.0.0.8:9000."
            ),
            (
                "https://localhost/",
                "localhost resolves to a loopback address. An operator can allow it with --webhook-allow IP:443."
            ),
            ("http://example.com/", HookFailure.unencrypted.sentence),
            ("http://1.1.1.1/", HookFailure.unencrypted.sentence),
            ("ftp://example.com/", "The URL must begin with https://."),
            ("example.com", "The URL must begin with https://."),
            ("https://user:word@example.com/", "The URL must not contain a username or password."),
            ("https://example.com:0/", "The port '0' is not a number from 1 to 65535."),
            ("https://example.com:/", "The port '' is not a number from 1 to 65535."),
            ("https://example.com:+80/", "The port '+80' is not a number from 1 to 65535."),
            ("https:///path", "'' is not a valid host."), ("https://a..b/", "'a..b' is not a valid host."),
            ("https://1.2.3.4.5/", "'1.2.3.4.5' is not a valid host."),
            ("https://256.0.0.1/", "'256.0.0.1' is not a valid host."),
            ("https://0x7g/", "'0x7g' is not a valid host."),
            ("https://[fe80::1%25eth0]/", "'[fe80::1%25eth0]' is not a valid host."),
            ("https://[1.1.1.1]/", "'[1.1.1.1]' is not a valid host."),
            ("https://exa%6dple.com/", "'exa%6dple.com' is not a valid host."),
            ("https://[::1]x/", "'[::1]x' is not a valid host."),
            (
                "https://bücher.example/",
                "The URL contains a space or another character that must be percent-encoded."
            ),
            (
                "https://example.com/\r\nHost: 10.0.0.7",
                "The URL contains a space or another character that must be percent-encoded."
            ),
            (
                #"https://example.com\@10.0.0.7/"#,
                "The URL contains a space or another character that must be percent-encoded."
            ),
        ] as [(String, String?)])
    func `a URL that can not be used is refused with the reason`(url: String, complaint: String?) throws {
        let texts = ["10.0.0.7:9000", "127.0.0.1:9001", "[::1]:9002"]
        let allowed = try texts.map { try #require(AllowedAddress($0)) }
        #expect(AddressRule(allowed: Set(allowed)).complaint(about: url)?.sentence == complaint)
    }

    @Test func `the operator can limit the ports of public addresses`() throws {
        let rule = AddressRule(allowed: [try #require(AllowedAddress("10.0.0.7:9000"))], ports: [443])
        for url in ["https://example.com/", "http://10.0.0.7:9000/", "https://db.internal:9000/"] {
            #expect(rule.complaint(about: url) == nil)
        }
        for url in ["https://example.com:25/", "https://1.1.1.1:25/"] {
            #expect(
                rule.complaint(about: url)?.sentence
                    == "Webhooks may not post to port 25. An operator can allow it with --webhook-ports.")
        }
        // A name with the port of an allowed address must also lead to that address.
        let origin = try HookTarget("https://db.internal:9000/").origin
        #expect(rule.refusal(of: try #require(IPAddress("1.1.1.1")), for: origin) != nil)
    }

    @Test(arguments: [
        ("10.0.0.0/8:443", "10.200.0.7", 443, true), ("10.0.0.0/8:443", "10.200.0.7", 80, false),
        ("10.0.0.0/8:443", "192.168.0.1", 443, false), ("10.1.2.0/23:443", "10.1.3.255", 443, true),
        ("10.1.2.0/23:443", "10.1.4.0", 443, false), ("0.0.0.0/0:443", "192.168.0.1", 443, true),
        ("0.0.0.0/0:443", "fd12::1", 443, false), ("[fd12::/64]:443", "fd12::7", 443, true),
        ("[fd12::/64]:443", "fd12:0:0:1::7", 443, false), ("0.0.0.0/0:443", "169.254.1.1", 443, false),
        ("100.64.0.0/10:443", "100.100.100.200", 443, false), ("[::/0]:443", "::ffff:10.0.0.1", 443, false),
        ("[::/0]:443", "64:ff9b::a00:1", 443, false), ("169.254.1.1:443", "169.254.1.1", 443, true),
    ])
    func `a range allows its addresses on its port, except link-local and metadata ones`(
        entry: String, address: String, port: Int, isAllowed: Bool
    ) throws {
        let rule = AddressRule(allowed: [try #require(AllowedAddress(entry))])
        let origin = try HookTarget("https://ci.example:\(port)/").origin
        let refusal = rule.refusal(of: try #require(IPAddress(address)), for: origin)
        #expect((refusal == nil) == isAllowed)
    }

    @Test(arguments: ["10.0.0.0/8", "10.0.0.0/33:80", "10.0.0.0/:80", "10.0.0.0/+8:80", "/8:80", "[::/129]:80"])
    func `a malformed range is rejected`(text: String) {
        #expect(AllowedAddress(text) == nil)
    }

    @Test func `a NAT64 address is public if its IPv4 address is`() throws {
        #expect(AddressRange.kind(of: try #require(IPAddress("64:ff9b::1.1.1.1"))) == nil)
        for text in ["64:ff9b::10.0.0.1", "64:ff9b::127.0.0.1", "64:ff9b::169.254.1.1", "64:ff9b:1::1.1.1.1"] {
            #expect(AddressRange.kind(of: try #require(IPAddress(text))) != nil)
        }
    }

    @Test func `a URL becomes a host, a port and a path`() throws {
        let target = try HookTarget("https://Example.com:8443/a/b?c=d#e")
        #expect(target.origin.authority == "example.com:8443")
        #expect(target.path == "/a/b?c=d")
        #expect(try HookTarget("https://example.com?a").path == "/?a")
        #expect(try HookTarget("http://[::1]:80").origin.authority == "[::1]")
        #expect(throws: HookFailure.self) {
            try HookTarget("https://example.com/" + String(repeating: "a", count: 2_048))
        }
    }

    @Test(arguments: ["10.0.0.7", "10.0.0.7:", "10.0.0.7:0", "10.0.0.7:65536", "10.1:80", "localhost:80", "::1:80", ""])
    func `an allowed address is one IP and one port`(text: String) {
        #expect(AllowedAddress(text) == nil)
    }

    @Test(arguments: ["10.0.0.7:9000", "[::1]:80", "10.0.0.0/8:443", "[fd12::/64]:80"])
    func `an allowed address is printed as it is written`(text: String) {
        #expect(AllowedAddress(text)?.description == text)
    }
}
