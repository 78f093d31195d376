import ChatModel
import ChatService
import ClusterModel
import Crypto
import Logging
import NIOCore

/// Looks through a file: viruses, the place where a picture was taken, a preview.
package struct FileInspector: FileInspecting {
    private let store: any ChunkStore
    private let scanner: VirusScanner?
    private let previews: PreviewMaker

    /// - Parameter scanner: nil where only the test virus is found.
    package init(store: any ChunkStore, scanner: ScannerAddress?, group: any EventLoopGroup) {
        self.init(
            store: store, scanner: scanner.map { VirusScanner(address: $0, group: group) }, previews: PreviewMaker())
    }

    init(store: any ChunkStore, scanner: VirusScanner?, previews: PreviewMaker) {
        self.store = store
        self.scanner = scanner
        self.previews = previews
    }

    package func inspect(
        _ file: FileRecord, _ pieces: [FilePiece]
    ) async throws(InspectionFailure) -> FileFinding {
        let store = self.store
        let shard = file.id.shard
        var bytes = FileBytes(pieces.flatMap(\.chunks)) { chunk throws(ServiceError) in
            try await store.get(chunk, of: shard)
        }
        var clean = CleanFile()
        if let signature = try await self.virus(in: &bytes, &clean) { return .infected(signature: signature) }
        do throws(ServiceError) {
            try await self.removeLocation(file, pieces, &bytes, &clean)
            clean.preview = try await self.preview(of: file, bytes)
        } catch {
            throw .bytes(error)
        }
        return .clean(clean)
    }

    private func virus(
        in bytes: inout FileBytes, _ clean: inout CleanFile
    ) async throws(InspectionFailure) -> String? {
        let first: [UInt8]
        do throws(ServiceError) {
            first = try await bytes.bytes(at: 0, 256)
        } catch {
            throw .bytes(error)
        }
        if TestVirus.matches(first) { return TestVirus.signature }
        switch try await self.scanner?.scan(bytes) {
        case .infected(let signature): return signature
        case .tooLarge: clean.isTooLargeToScan = true
        case .clean, nil: break
        }
        return nil
    }

    // MARK: Where it was taken

    private func removeLocation(
        _ file: FileRecord, _ pieces: [FilePiece], _ bytes: inout FileBytes, _ clean: inout CleanFile
    ) async throws(ServiceError) {
        let patches = try await PictureLocation.patches(for: file.contentType, &bytes)
        guard !patches.isEmpty else { return }
        var whole = SHA256()
        var index = 0
        for piece in pieces {
            var hash = Insecure.MD5()
            var chunks: [FileChunk] = []
            for chunk in piece.chunks {
                if let patched = try await bytes.patched(index, with: patches) {
                    chunks.append(try await self.store.put(patched, of: file.id.shard))
                    hash.update(data: patched)
                    whole.update(data: patched)
                } else {
                    let bytes = try await bytes.chunk(index)
                    chunks.append(chunk)
                    hash.update(data: bytes)
                    whole.update(data: bytes)
                }
                index += 1
            }
            if chunks != piece.chunks {
                clean.changed.append(FilePiece(number: piece.number, tag: Array(hash.finalize()), chunks: chunks))
            }
        }
        if file.sha256 != nil { clean.sha256 = whole.finalize().digest }
    }

    // MARK: Preview

    private func preview(of file: FileRecord, _ bytes: FileBytes) async throws(ServiceError) -> FilePreview? {
        guard let preview = try await self.previews.preview(of: file, bytes), let size = preview.kind.picture else {
            return nil
        }
        var chunks: [FileChunk] = []
        for start in stride(from: 0, to: preview.bytes.count, by: FileChunk.bytesMax) {
            let end = min(start + FileChunk.bytesMax, preview.bytes.count)
            chunks.append(try await self.store.put(Array(preview.bytes[start..<end]), of: file.id.shard))
        }
        return FilePreview(contentType: preview.kind.contentType, picture: size, chunks: chunks)
    }
}

extension SHA256Digest {
    fileprivate var digest: ClusterModel.Digest {
        self.withUnsafeBytes { hash in
            func word(_ index: Int) -> UInt64 {
                UInt64(bigEndian: hash.loadUnaligned(fromByteOffset: index * 8, as: UInt64.self))
            }
            return ClusterModel.Digest(words: (word(0), word(1), word(2), word(3)))
        }
    }
}
