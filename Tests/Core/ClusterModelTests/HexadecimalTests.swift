import ClusterModel
import Testing

@Suite struct HexadecimalTests {
    @Test func `every byte has two digits, and is read in either case`() {
        let bytes = Array(UInt8.min...UInt8.max)
        let text = Hexadecimal.text(bytes)
        #expect(text == bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined())
        #expect(Hexadecimal.bytes(text.utf8) == bytes)
        #expect(Hexadecimal.bytes(text.uppercased().utf8) == bytes)
    }

    @Test(arguments: ["a", "abc", "+f", "0g", "0 ", "é"])
    func `anything but pairs of digits is refused`(text: String) {
        #expect(Hexadecimal.bytes(text.utf8) == nil)
    }

    @Test func `a digest has one text`() {
        let digest = Digest(words: (0xAB, 1 << 63, .max, 0))
        #expect(Digest(hexadecimal: digest.description) == digest)
        #expect(Digest(hexadecimal: digest.description.uppercased()) == nil)
        #expect(Digest(hexadecimal: digest.description + "00") == nil)
    }
}
