import ChatModel

/// What has come of a file that is not complete.
package struct ArrivedPieces: Sendable {
    let size: UInt64
    /// By rising numbers.
    let pieces: [FilePiece]

    package init(size: UInt64, pieces: [FilePiece]) {
        self.size = size
        self.pieces = pieces
    }

    /// Those of a plain upload that follow each other from the first one on: each but the last has the usual size.
    /// Others are parts of an upload in S3's way, or remains of one that was begun anew.
    private var usual: ArraySlice<FilePiece> {
        var start: UInt64 = 0
        let end = self.pieces.enumerated().first { place, piece in
            let expected = min(UInt64(FilePiece.bytesUsual), self.size - min(start, self.size))
            start += expected
            return Int(piece.number) != place + 1 || piece.size != expected || expected == 0
        }
        return self.pieces[..<(end?.offset ?? self.pieces.count)]
    }

    /// Bytes that a plain upload can go on behind.
    package var received: UInt64 { self.usual.reduce(0) { $0 + $1.size } }

    /// The pieces that give the file: all, or those of a plain upload.
    ///
    /// - Returns: nil while bytes are missing.
    package var whole: [FilePiece]? {
        if self.pieces.reduce(0, { $0 + $1.size }) == self.size { return self.pieces }
        return self.received == self.size ? Array(self.usual) : nil
    }
}
