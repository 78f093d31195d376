import ChatModel
import ClusterModel
import Crypto
import RouteKit
import Synchronization

/// The pieces of an upload whose chunks are on their way to disks.
///
/// They count in their order, each as soon as all its chunks are kept, also while the client sends nothing: whichever task
/// brings what was missing tells of them. Thread-safe.
final class PieceLedger: Sendable {
    struct Place: Sendable {
        let piece: UInt16
        let chunk: Int
    }

    private struct Piece {
        let number: UInt16
        /// Whether all its bytes have come.
        var isClosed = false
        /// nil while its bytes come, and where its chunks' names make it.
        var tag: [UInt8]?
        var chunks: [FileChunk?] = []
    }

    private struct State {
        /// Those that do not count yet. The last one is open.
        var pieces: [Piece]
        var counted: [FilePiece] = []
        var isCounting = false

        mutating func next() -> FilePiece? {
            guard !self.isCounting, let first = self.pieces.first, first.isClosed else { return nil }
            let chunks = first.chunks.compactMap(\.self)
            guard chunks.count == first.chunks.count else { return nil }
            self.isCounting = true
            return FilePiece(number: first.number, tag: first.tag ?? Self.tag(of: chunks), chunks: chunks)
        }

        private static func tag(of chunks: [FileChunk]) -> [UInt8] {
            var hash = Insecure.MD5()
            for chunk in chunks { hash.update(data: Array(chunk.digest.description.utf8)) }
            return Array(hash.finalize())
        }
    }

    private let state: Mutex<State>
    private let keep: @Sendable (FilePiece) async throws -> Void

    /// - Parameter keep: notes a piece whose chunks are on disk.
    init(from number: UInt16, keep: @escaping @Sendable (FilePiece) async throws -> Void) {
        self.state = Mutex(State(pieces: [Piece(number: number)]))
        self.keep = keep
    }

    var counted: [FilePiece] { self.state.withLock { $0.counted } }
    /// Pieces whose last bytes have come and that do not count yet.
    var closedCount: Int { self.state.withLock { $0.pieces.count - 1 } }

    /// Makes room for the next chunk of the open piece.
    func reserve() -> Place {
        self.state.withLock { state in
            let last = state.pieces.count - 1
            state.pieces[last].chunks.append(nil)
            return Place(piece: state.pieces[last].number, chunk: state.pieces[last].chunks.count - 1)
        }
    }

    func fill(_ place: Place, with chunk: FileChunk) async throws {
        self.state.withLock { state in
            guard let index = state.pieces.firstIndex(where: { $0.number == place.piece }) else { return }
            state.pieces[index].chunks[place.chunk] = chunk
        }
        try await self.count()
    }

    /// What comes from here on belongs to the next piece. `count` has to be called after it.
    ///
    /// - Parameter tag: nil for one that is made of its chunks' names.
    func close(tag: [UInt8]?) {
        self.state.withLock { state in
            let last = state.pieces.count - 1
            state.pieces[last].isClosed = true
            state.pieces[last].tag = tag
            state.pieces.append(Piece(number: state.pieces[last].number + 1))
        }
    }

    /// Tells of the pieces that are complete. After an error nothing later counts.
    func count() async throws {
        while let piece = self.state.withLock({ $0.next() }) {
            try await self.keep(piece)
            self.state.withLock { state in
                state.isCounting = false
                state.pieces.removeFirst()
                state.counted.append(piece)
            }
        }
    }
}
