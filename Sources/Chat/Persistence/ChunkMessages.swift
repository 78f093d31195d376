// The arguments and results of `PersistenceActor`'s calls for file chunks. Older nodes read them: never change a layout.

import ChatModel
import ClusterActors
import ClusterModel

/// A chunk with its shard: the argument of `keepChunk`, which answers with the hash of what it has written.
package struct ChunkParcel: Wire {
    package let shard: ShardID
    package let bytes: [UInt8]

    package init(shard: ShardID, bytes: [UInt8]) {
        self.shard = shard
        self.bytes = bytes
    }
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.bytes)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(shard: try reader.read(), bytes: try reader.readBytes(max: FileChunk.bytesMax))
    }
}

/// The argument of `fetchChunk`.
package struct ChunkName: Wire {
    package let shard: ShardID
    package let digest: Digest

    package init(shard: ShardID, digest: Digest) {
        self.shard = shard
        self.digest = digest
    }
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.digest)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(shard: try reader.read(), digest: try reader.read())
    }
}

/// The answer of `fetchChunk`.
package struct ChunkBytes: Wire {
    /// nil when the node does not have the chunk.
    package let bytes: [UInt8]?

    package init(_ bytes: [UInt8]?) { self.bytes = bytes }
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.bytes != nil)
        if let bytes = self.bytes { writer.write(bytes) }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(Bool.self) ? try reader.readBytes(max: FileChunk.bytesMax) : nil)
    }
}

/// The argument of `hasChunks`.
package struct ChunkList: Wire {
    package let shard: ShardID
    package let chunks: [FileChunk]

    /// In one question.
    package static let countMax = 1_024

    package init(shard: ShardID, chunks: [FileChunk]) {
        self.shard = shard
        self.chunks = chunks
    }
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.chunks)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(shard: try reader.read(), chunks: try reader.readArray(bytesEach: 36, max: Self.countMax))
    }
}

/// The answer of `hasChunks`: for each chunk of the question whether the node has it.
package struct ChunkAnswers: Wire {
    package let has: [Bool]

    package init(_ has: [Bool]) { self.has = has }
    package func encode(into writer: inout ByteWriter) {
        writer.writeCount(self.has.count)
        for has in self.has { writer.write(has) }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        var has: [Bool] = []
        for _ in 0..<(try reader.readCount(max: ChunkList.countMax)) { has.append(try reader.read(Bool.self)) }
        self.init(has)
    }
}

/// Whether a node that drains still has chunks on its disk.
package struct ChunksLeft: Wire {
    package let hasChunks: Bool

    package init(hasChunks: Bool) { self.hasChunks = hasChunks }
    package func encode(into writer: inout ByteWriter) { writer.write(self.hasChunks) }
    package init(from reader: inout ByteReader) throws(WireError) { self.init(hasChunks: try reader.read(Bool.self)) }
}

/// The answer of `chunkPlace`: where a node writes chunks.
package struct FilePlace: Wire, Hashable {
    /// `ChunkBucket.name`; empty for the node's own disk.
    package let bucket: String

    package static let disk = FilePlace(bucket: "")

    package init(bucket: String) { self.bucket = bucket }
    package func encode(into writer: inout ByteWriter) { writer.write(self.bucket) }
    package init(from reader: inout ByteReader) throws(WireError) { self.init(bucket: try reader.read(max: 4_096)) }
}

/// Why a node did not keep or give a chunk.
package enum ChunkFault: UInt16, ApplicationError {
    case diskFull = 1
    /// Its disk failed; its log says how.
    case failed = 2

    package var code: UInt16 { self.rawValue }
    package var detail: String { "\(self)" }
    package init?(code: UInt16, detail: String) { self.init(rawValue: code) }
}
