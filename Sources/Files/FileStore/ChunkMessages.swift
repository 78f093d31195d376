// What nodes say to each other about chunks.

import ChatModel
import ClusterActors
import ClusterModel

/// A chunk with its shard: the argument of `files.keep`, which answers with the hash of what it has written.
struct ChunkParcel: Wire {
    let shard: ShardID
    let bytes: [UInt8]

    init(shard: ShardID, bytes: [UInt8]) {
        self.shard = shard
        self.bytes = bytes
    }
    func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.bytes)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(shard: try reader.read(), bytes: try reader.readBytes(max: FileChunk.bytesMax))
    }
}

/// The argument of `files.fetch`.
struct ChunkName: Wire {
    let shard: ShardID
    let digest: Digest

    init(shard: ShardID, digest: Digest) {
        self.shard = shard
        self.digest = digest
    }
    func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.digest)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(shard: try reader.read(), digest: try reader.read())
    }
}

/// The answer of `files.fetch`.
struct ChunkBytes: Wire {
    /// nil when the node does not have the chunk.
    let bytes: [UInt8]?

    init(_ bytes: [UInt8]?) { self.bytes = bytes }
    func encode(into writer: inout ByteWriter) {
        writer.write(self.bytes != nil)
        if let bytes = self.bytes { writer.write(bytes) }
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(Bool.self) ? try reader.readBytes(max: FileChunk.bytesMax) : nil)
    }
}

/// The argument of `files.have`.
struct ChunkList: Wire {
    let shard: ShardID
    let chunks: [FileChunk]

    /// In one question.
    static let countMax = 1_024

    init(shard: ShardID, chunks: [FileChunk]) {
        self.shard = shard
        self.chunks = chunks
    }
    func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        writer.write(self.chunks)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(shard: try reader.read(), chunks: try reader.readArray(bytesEach: 36, max: Self.countMax))
    }
}

/// The answer of `files.have`: for each chunk of the question whether the node has it.
struct ChunkAnswers: Wire {
    let has: [Bool]

    init(_ has: [Bool]) { self.has = has }
    func encode(into writer: inout ByteWriter) {
        writer.writeCount(self.has.count)
        for has in self.has { writer.write(has) }
    }
    init(from reader: inout ByteReader) throws(WireError) {
        var has: [Bool] = []
        for _ in 0..<(try reader.readCount(max: ChunkList.countMax)) { has.append(try reader.read(Bool.self)) }
        self.init(has)
    }
}

/// The argument of `files.place`.
struct FilePlaceQuestion: Wire {
    init() {}
    func encode(into writer: inout ByteWriter) {}
    init(from reader: inout ByteReader) throws(WireError) {}
}

/// The answer of `files.place`: where a node writes chunks.
struct FilePlace: Wire, Hashable {
    /// `ChunkBucket.name`; empty for the node's own disk.
    let bucket: String

    static let disk = FilePlace(bucket: "")

    init(bucket: String) { self.bucket = bucket }
    func encode(into writer: inout ByteWriter) { writer.write(self.bucket) }
    init(from reader: inout ByteReader) throws(WireError) { self.init(bucket: try reader.read(max: 4_096)) }
}

/// Why a node did not keep or give a chunk.
enum ChunkFault: UInt16, ApplicationError {
    case diskFull = 1
    /// Its disk failed; its log says how.
    case failed = 2

    var code: UInt16 { self.rawValue }
    var detail: String { "\(self)" }
    init?(code: UInt16, detail: String) { self.init(rawValue: code) }
}
