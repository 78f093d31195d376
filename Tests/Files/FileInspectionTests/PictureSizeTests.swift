import ChatModel
import ClusterModel
import Testing

@testable import FileInspection

struct PictureSizeTests {
    private static let headers: [[UInt8]] = [
        Pictures.pngHeader(width: 300, height: 200), Pictures.jpegHeader(width: 300, height: 200, exif: nil),
        Pictures.jpegHeader(width: 200, height: 300, exif: Pictures.exif(orientation: 6, isLittle: true)),
        Pictures.jpegHeader(width: 200, height: 300, exif: Pictures.exif(orientation: 8, isLittle: false)),
        Pictures.jpegHeader(width: 300, height: 200, exif: Pictures.exif(orientation: 3, isLittle: false)),
        Array("GIF87a".utf8) + Pictures.little(300, 2) + Pictures.little(200, 2),
        Pictures.webpHeader("VP8X", [0, 0, 0, 0] + Pictures.little(299, 3) + Pictures.little(199, 3)),
        Pictures.webpHeader("VP8L", [0x2F] + Pictures.little(299 | 199 << 14, 4)),
        Pictures.webpHeader("VP8 ", [0, 0, 0, 0x9D, 0x01, 0x2A] + Pictures.little(300, 2) + Pictures.little(200, 2)),
        Pictures.bmpHeader(width: 300, height: 200), Pictures.bmpHeader(width: 300, height: -200),
    ]

    private func size(_ bytes: [UInt8]) -> PictureSize? { FileKind.of(firstBytes: bytes, name: "").picture }

    @Test(arguments: headers)
    func `the header tells the size as people see it`(header: [UInt8]) {
        #expect(self.size(header) == PictureSize(width: 300, height: 200))
    }

    @Test func `sides of nothing are no size`() {
        #expect(self.size(Pictures.pngHeader(width: 0, height: 5)) == nil)
        #expect(self.size(Pictures.pngHeader(width: 1 << 31, height: 5)) == nil)
        #expect(self.size(Pictures.jpegHeader(width: 9, height: 0, exif: nil)) == nil)
        #expect(self.size(Array("%PDF-1.7".utf8)) == nil)
    }

    @Test(arguments: headers)
    func `a cut header has no size or the right one`(header: [UInt8]) {
        for count in 0..<header.count {
            let size = self.size(Array(header.prefix(count)))
            // A JPEG that lost its orientation does not reach its size either.
            #expect(size == nil || size == PictureSize(width: 300, height: 200), "\(count) bytes")
        }
    }

    @Test func `damaged files end in an answer`() {
        var chance = SeededGenerator(seed: 20)
        for _ in 0..<20_000 {
            var bytes = Self.headers.randomElement(using: &chance) ?? []
            for _ in 0..<Int.random(in: 1...6, using: &chance) {
                let place = Int.random(in: 0..<bytes.count, using: &chance)
                bytes[place] = Bool.random(using: &chance) ? 0xFF : .random(in: 0...255, using: &chance)
            }
            let kind = FileKind.of(firstBytes: bytes, name: "x")
            #expect(kind.contentType.utf8.count <= FileRecord.typeBytesMax)
            if var exif = ExifBlock(Array(bytes.dropFirst(17))) {
                _ = exif.removeLocation()
                #expect(exif.bytes.count == bytes.count - 17)
            }
        }
    }
}
