import ChatModel
import ChatService
import ClusterModel
import Testing

@testable import FileInspection

struct PictureLocationTests {
    /// What is left of a picture once its patches are laid over it. Its chunks are small, so that patches cross their ends.
    private func blanked(_ picture: [UInt8], _ type: String, chunkLength: Int = 50) async throws -> [UInt8] {
        let store = MemoryStore()
        let chunks = try await store.file(picture, chunkLength: chunkLength)
        var file = store.bytes(chunks)
        let patches = try await PictureLocation.patches(for: type, &file)
        var result: [UInt8] = []
        for index in chunks.indices {
            if let patched = try await file.patched(index, with: patches) {
                result += patched
            } else {
                result += try await file.chunk(index)
            }
        }
        return result
    }

    @Test(arguments: [true, false])
    func `a photograph forgets where it was taken, and nothing else`(isLittle: Bool) async throws {
        let picture = Pictures.jpegHeader(
            width: 20, height: 30, exif: Pictures.exif(orientation: 6, isLittle: isLittle))
        let result = try await self.blanked(picture, "image/jpeg")
        #expect(result.count == picture.count)
        #expect(!HeadBytes(result[...]).contains("degrees"))
        #expect(HeadBytes(result[...]).contains("a camera"))
        #expect(FileKind.of(firstBytes: result, name: "").picture == PictureSize(width: 30, height: 20))
        // The other entry has moved up, and is whole.
        let bare = Pictures.exif(orientation: 6, isLittle: isLittle, hasLocation: false)
        let plain = bare.dropLast("a camera".utf8.count + 4)
        let exif = try #require(result.indices.first { result[$0...].starts(with: plain.dropFirst(10)) })
        #expect(result[exif - 2] == (isLittle ? 2 : 0) && result[exif - 1] == (isLittle ? 0 : 2))
        #expect(try await self.blanked(result, "image/jpeg") == result)
    }

    @Test func `a PNG has a new checksum for what has changed`() async throws {
        func chunk(_ type: String, _ body: [UInt8]) -> [UInt8] {
            let content = Array(type.utf8) + body
            return Pictures.big(body.count, 4) + content + Checksum.crc32(content[...])
        }
        let start = Pictures.pngHeader(width: 5, height: 5) + [1, 2, 3, 4] + chunk("IDAT", [7, 8, 9])
        let end = chunk("IEND", [])
        let exif = Pictures.exif(orientation: 1, isLittle: false)
        let result = try await self.blanked(start + chunk("eXIf", exif) + end, "image/png")
        var bare = try #require(ExifBlock(exif))
        let isChanged = bare.removeLocation()
        #expect(isChanged)
        #expect(result == start + chunk("eXIf", bare.bytes) + end)
        #expect(Checksum.crc32(Array("IEND".utf8)[...]) == [0xAE, 0x42, 0x60, 0x82])
    }

    @Test func `WebP and XMP have places, too`() async throws {
        func text(_ latitude: String, _ longitude: String) -> String {
            #"<x exif:GPSLatitude="\#(latitude)" a="1"><exif:GPSLongitude>\#(longitude)</exif:GPSLongitude> at sea</x>"#
        }
        let (told, wanted) = (text("51,28.6N", "0,0W"), text("        ", "    "))
        func picture(_ text: String) -> [UInt8] {
            Pictures.webpHeader("VP8X", [UInt8](repeating: 0, count: 10)) + Array("XMP ".utf8)
                + Pictures.little(text.utf8.count, 4) + Array(text.utf8)
        }
        #expect(try await self.blanked(picture(told), "image/webp") == picture(wanted))
        let body = Array("http://ns.adobe.com/xap/1.0/\0".utf8)
        let photograph = [0xFF, 0xD8] + Pictures.segment(0xE1, body + Array(told.utf8)) + [0xFF, 0xD9]
        #expect(
            try await self.blanked(photograph, "image/jpeg")
                == [0xFF, 0xD8] + Pictures.segment(0xE1, body + Array(wanted.utf8)) + [0xFF, 0xD9])
    }

    @Test func `damaged files keep their length`() async throws {
        var chance = SeededGenerator(seed: 21)
        let whole = Pictures.jpegHeader(width: 20, height: 30, exif: Pictures.exif(orientation: 6, isLittle: true))
        for _ in 0..<300 {
            var picture = Array(whole.prefix(Int.random(in: 20...whole.count, using: &chance)))
            for _ in 0..<3 {
                let place = Int.random(in: 2..<picture.count, using: &chance)
                picture[place] = .random(in: 0...255, using: &chance)
            }
            for type in ["image/jpeg", "image/png", "image/webp"] {
                #expect(try await self.blanked(picture, type).count == picture.count)
            }
        }
    }
}
