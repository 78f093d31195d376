import ChatModel
import ChatService

/// Finds where a picture says where it was taken, and what to write there instead.
///
/// Cameras write it into EXIF; programs for photographs repeat it in XMP. Nothing else changes, and the size stays.
enum PictureLocation {
    /// More headers than a picture has, so that a made-up one can not keep a node busy.
    private static let partsMax = 100_000
    /// More metadata than a picture has: its thumbnail included, 64 KiB are usual.
    private static let metadataMax = 4 << 20

    static func patches(for contentType: String, _ file: inout FileBytes) async throws(ServiceError) -> [FilePatch] {
        switch contentType {
        case "image/jpeg": try await self.jpeg(&file)
        case "image/png": try await self.png(&file)
        case "image/webp": try await self.webp(&file)
        case "image/heic", "image/avif":
            try await self.boxed(file) { (location) throws(ServiceError) in
                try await location.readPicture()
            }
        case "video/mp4", "video/quicktime", "audio/mp4":
            try await self.boxed(file) { (location) throws(ServiceError) in
                try await location.readFilm()
            }
        default: []
        }
    }

    private static func boxed(
        _ file: FileBytes, _ read: (inout MediaLocation) async throws(ServiceError) -> Void
    ) async throws(ServiceError) -> [FilePatch] {
        var location = MediaLocation(file)
        try await read(&location)
        return location.patches
    }

    private static func jpeg(_ file: inout FileBytes) async throws(ServiceError) -> [FilePatch] {
        var patches: [FilePatch] = []
        var place: UInt64 = 2
        for _ in 0..<self.partsMax {
            let head = HeadBytes(try await file.bytes(at: place, 4)[...])
            guard head[0] == 0xFF, let marker = head[1], marker != 0xD9, marker != 0xDA else { break }
            if marker == 0xFF {
                place += 1
                continue
            }
            guard let length = head.big(2, at: 2), length >= 2 else { break }
            if marker == 0xE1 {
                let body = try await file.bytes(at: place + 4, length - 2)
                if let patch = self.withoutLocation(body, at: place + 4) { patches.append(patch) }
            }
            place += 2 + UInt64(length)
        }
        return patches
    }

    private static func png(_ file: inout FileBytes) async throws(ServiceError) -> [FilePatch] {
        var patches: [FilePatch] = []
        var place: UInt64 = 8
        for _ in 0..<self.partsMax {
            let head = HeadBytes(try await file.bytes(at: place, 8)[...])
            guard let length = head.big(4, at: 0), head.count == 8 else { break }
            if head.has("eXIf", at: 4) || head.has("iTXt", at: 4), length <= self.metadataMax {
                let chunk = try await file.bytes(at: place + 4, 4 + length)
                if let patch = self.withoutLocation(Array(chunk.dropFirst(4)), at: place + 8) {
                    // The type is part of what the checksum covers.
                    let sum = Checksum.crc32(chunk.prefix(4) + patch.bytes)
                    patches.append(FilePatch(place: patch.place, bytes: patch.bytes + sum))
                }
            }
            place += 12 + UInt64(length)
        }
        return patches
    }

    private static func webp(_ file: inout FileBytes) async throws(ServiceError) -> [FilePatch] {
        var patches: [FilePatch] = []
        var place: UInt64 = 12
        for _ in 0..<self.partsMax {
            let head = HeadBytes(try await file.bytes(at: place, 8)[...])
            guard let length = head.little(4, at: 4) else { break }
            if head.has("EXIF") || head.has("XMP "), length <= self.metadataMax {
                let body = try await file.bytes(at: place + 8, length)
                if let patch = self.withoutLocation(body, at: place + 8) { patches.append(patch) }
            }
            place += 8 + UInt64(length + length % 2)
        }
        return patches
    }

    /// nil where `metadata` tells no place.
    private static func withoutLocation(_ metadata: [UInt8], at place: UInt64) -> FilePatch? {
        // JPEG says so in front of it, and some programs do so in the other formats.
        let prefix = HeadBytes(metadata[...]).has("Exif\0\0") ? 6 : 0
        if var exif = ExifBlock(Array(metadata.dropFirst(prefix))) {
            return exif.removeLocation() ? FilePatch(place: place, bytes: metadata.prefix(prefix) + exif.bytes) : nil
        }
        return XMPLocation.blanked(metadata).map { FilePatch(place: place, bytes: $0) }
    }
}
