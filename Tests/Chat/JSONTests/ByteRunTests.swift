import Testing

@testable import JSON

@Suite struct ByteRunTests {
    @Test(arguments: [0x20, 0x23, 0x5D, 0x80, 0xFF] as [UInt8])
    func `a run ends at the first byte that JSON escapes, wherever it stands`(filler: UInt8) {
        for byte in UInt8.min ... .max {
            let isEscaped = byte < 0x20 || byte == 0x22 || byte == 0x5C
            let ends = (1..<20).map { place in
                var bytes = [0] + [UInt8](repeating: filler, count: 19)
                bytes[place] = byte
                return bytes.withUnsafeBufferPointer { $0.endOfUnescaped(from: 1) }
            }
            #expect(ends == (1..<20).map { isEscaped ? $0 : 20 }, "\(byte)")
        }
    }

    @Test func `a byte is found at every place of a text, and its neighbours are not`() {
        for place in 0..<20 {
            let text = String(repeating: "A", count: place) + "@" + String(repeating: "À", count: (19 - place) / 2)
            #expect(text.contains(byte: 0x40))
            #expect(!text.contains(byte: 0x3F) && !text.contains(byte: 0xC0))
        }
        #expect(!"".contains(byte: 0))
    }
}
