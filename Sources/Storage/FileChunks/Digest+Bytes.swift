import ClusterModel

import struct Crypto.SHA256

extension Digest {
    /// The SHA-256 of `bytes`, which names them as a chunk.
    package init(of bytes: [UInt8]) {
        let words = SHA256.hash(data: bytes).withUnsafeBytes { hash in
            (0..<4).map { UInt64(bigEndian: hash.loadUnaligned(fromByteOffset: 8 * $0, as: UInt64.self)) }
        }
        self.init(words: (words[0], words[1], words[2], words[3]))
    }
}
