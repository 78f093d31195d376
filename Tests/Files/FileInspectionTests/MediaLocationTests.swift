import ChatModel
import ChatService
import ClusterModel
import Testing

@testable import FileInspection

/// HEIC and AVIF pictures and films, made here box by box.
struct MediaLocationTests {
    private static func box(_ name: String, _ body: [UInt8]) -> [UInt8] {
        let letters = name.unicodeScalars.map { UInt8($0.value) }
        return Pictures.big(8 + body.count, 4) + letters + body
    }

    private func blanked(_ file: [UInt8], _ type: String) async throws -> [UInt8] {
        let store = MemoryStore()
        // Small chunks, so that what changes crosses their ends.
        var bytes = store.bytes(try await store.file(file, chunkLength: 50))
        var result = file
        for patch in try await PictureLocation.patches(for: type, &bytes) {
            let place = Int(patch.place)
            try #require(place + patch.bytes.count <= file.count)
            result.replaceSubrange(place..<place + patch.bytes.count, with: patch.bytes)
        }
        return result
    }

    // MARK: Pictures

    private static let xmp = Array(#"<x exif:GPSLatitude="51,28.6N">at sea</x>"#.utf8)

    /// A picture whose EXIF data lie behind all boxes in two parts, and whose XMP lies in `idat`.
    private static func picture(_ exif: [UInt8]) -> [UInt8] {
        let item = Pictures.big(6, 4) + Array("Exif\0\0".utf8) + exif
        func entry(_ number: Int, _ type: String) -> [UInt8] {
            Self.box("infe", [2, 0, 0, 0] + Pictures.big(number, 2) + [0, 0] + Array(type.utf8))
        }
        func meta(_ start: Int) -> [UInt8] {
            let list = Self.box(
                "iinf",
                [0, 0, 0, 0, 0, 3] + entry(1, "hvc1\0") + entry(2, "Exif\0") + entry(3, "mime\0application/rdf+xml\0"))
            func place(_ item: Int, _ method: Int, _ parts: [(Int, Int)]) -> [UInt8] {
                Pictures.big(item, 2) + Pictures.big(method, 2) + [0, 0] + Pictures.big(parts.count, 2)
                    + parts.flatMap { Pictures.big($0.0, 4) + Pictures.big($0.1, 4) }
            }
            let places = Self.box(
                "iloc",
                [1, 0, 0, 0, 0x44, 0, 0, 3] + place(1, 0, [(0, 4)])
                    + place(2, 0, [(start, 20), (start + 20, item.count - 20)]) + place(3, 1, [(0, Self.xmp.count)]))
            return Self.box("meta", [0, 0, 0, 0] + list + places + Self.box("idat", Self.xmp))
        }
        let head = Self.box("ftyp", Array("heic\0\0\0\0mif1heic".utf8))
        let start = head.count + meta(0).count + 8
        return head + meta(start) + Self.box("mdat", item)
    }

    @Test(arguments: ["image/heic", "image/avif"])
    func `a picture forgets where it was taken, and nothing else`(type: String) async throws {
        let exif = Pictures.exif(orientation: 6, isLittle: false)
        let picture = Self.picture(exif)
        let result = try await self.blanked(picture, type)
        var bare = try #require(ExifBlock(exif))
        let isChanged = bare.removeLocation()
        #expect(isChanged)
        var wanted = Self.picture(bare.bytes)
        let text = try #require(wanted.indices.first { wanted[$0...].starts(with: Array("51,28.6N".utf8)) })
        wanted.replaceSubrange(text..<text + 8, with: Array(repeating: 0x20, count: 8))
        #expect(result == wanted)
        #expect(try await self.blanked(result, type) == result)
    }

    // MARK: Films

    private static func film(place: [UInt8], isOver: Bool = false) -> [UInt8] {
        let blank = [UInt8](repeating: 0, count: place.count + 4)
        let text = Pictures.big(place.count, 2) + [0x15, 0xC7] + place
        let name = isOver ? "free" : "\u{A9}xyz"
        let keys = ["com.apple.quicktime.make", "com.apple.quicktime.location.ISO6709"]
        func value(_ number: Int, _ text: [UInt8]) -> [UInt8] {
            let data = Self.box("data", [0, 0, 0, 1, 0, 0, 0, 0] + text)
            return Pictures.big(data.count + 8, 4) + Pictures.big(number, 4) + data
        }
        let list = Self.box(
            "keys", [0, 0, 0, 0, 0, 0, 0, 2] + keys.flatMap { Self.box("mdta", Array($0.utf8)) })
        let shown = isOver ? [UInt8](repeating: 0x20, count: place.count) : place
        let values = Self.box("ilst", value(1, Array("A camera".utf8)) + value(2, shown))
        let handler = Self.box("hdlr", [UInt8](repeating: 0, count: 24))
        return Self.box("ftyp", Array("qt  \0\0\0\0qt  ".utf8))
            // A length of eight bytes, as long films have.
            + Pictures.big(1, 4) + Array("mdat".utf8) + Pictures.big(0, 4) + Pictures.big(20, 4) + [1, 2, 3, 4]
            + Self.box(
                "moov",
                Self.box("mvhd", [9, 9]) + Self.box("udta", Self.box(name, isOver ? blank : text) + [0, 0, 0, 0])
                    + Self.box("trak", Self.box("udta", Self.box(isOver ? "free" : "loci", isOver ? blank : text)))
                    + Self.box("meta", handler + list + values))
    }

    @Test(arguments: ["video/quicktime", "video/mp4"])
    func `a film forgets where it was taken, and nothing else`(type: String) async throws {
        let place = Array("+51.4779-000.0015+046.000/".utf8)
        let result = try await self.blanked(Self.film(place: place), type)
        #expect(result == Self.film(place: place, isOver: true))
        #expect(!HeadBytes(result[...]).contains("51.4779") && HeadBytes(result[...]).contains("A camera"))
    }

    // MARK: Damage

    @Test func `damaged files keep their length, and take bounded time`() async throws {
        var chance = SeededGenerator(seed: 22)
        let files = [
            (Self.picture(Pictures.exif(orientation: 6, isLittle: true)), "image/heic"),
            (Self.film(place: Array("+51.4779-000.0015/".utf8)), "video/mp4"),
        ]
        for (whole, type) in files {
            for _ in 0..<300 {
                var file = Array(whole.prefix(Int.random(in: 0...whole.count, using: &chance)))
                for _ in 0..<Int.random(in: 0...4, using: &chance) where !file.isEmpty {
                    file[Int.random(in: 0..<file.count, using: &chance)] = [0, 1, 0x7F, 0x80, 0xFF].randomElement(
                        using: &chance)!
                }
                #expect(try await self.blanked(file, type).count == file.count)
            }
        }
    }

    @Test func `places that reach beyond a file are left alone`() {
        let head: [UInt8] = [2, 0, 0, 0, 0x88, 0x80]
        let item = Pictures.big(1, 4) + [UInt8](repeating: 0, count: 4)
        let far = [UInt8](repeating: 0xFF, count: 8)
        let body = head + Pictures.big(1, 4) + item + far + Pictures.big(1, 2) + far + far
        #expect(ItemPlaces(body, of: [1], data: nil).places.isEmpty)
        let empty: [UInt8] = [1, 0, 0, 0, 0x00, 0x00, 0xFF, 0xFF]
        #expect(ItemPlaces(empty + [UInt8](repeating: 0xFF, count: 4_000), of: [1], data: nil).places.isEmpty)
    }
}
