import ClusterModel
import Testing

@Suite struct Base64Tests {
    @Test(arguments: [
        ("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foo", "Zm9v"), ("foob", "Zm9vYg=="), ("fooba", "Zm9vYmE="),
        ("foobar", "Zm9vYmFy"),
    ])
    func `matches the test vectors of RFC 4648`(plain: String, padded: String) {
        let bare = padded.filter { $0 != "=" }
        #expect(Base64.encode(plain.utf8, .standard, padded: true) == padded)
        #expect(Base64.decode(padded.utf8, .standard, padded: true) == Array(plain.utf8))
        #expect(Base64.encode(plain.utf8, .url) == bare)
        #expect(Base64.decode(bare.utf8, .url) == Array(plain.utf8))
    }

    @Test(arguments: ["A", "AAAAA", "Zh", "Zm8=", "Zm 9", "+A", "é"])
    func `rejects malformed text`(text: String) {
        #expect(Base64.decode(text.utf8, .url) == nil)
    }

    @Test(arguments: ["Zg", "Zg=", "Z===", "====", "Zm9v====", "Zg==Zg==", "Zh==", "-A=="])
    func `rejects malformed padded text`(text: String) {
        #expect(Base64.decode(text.utf8, .standard, padded: true) == nil)
    }

    @Test(arguments: [Base64.Alphabet.standard, .url])
    func `round-trips every byte`(alphabet: Base64.Alphabet) {
        let bytes = Array(UInt8.min...UInt8.max)
        #expect(Base64.decode(Base64.encode(bytes, alphabet).utf8, alphabet) == bytes)
    }
}
