import ChatModel
import ClusterModel

/// A channel of a restore point. Its messages are in a file without a name, which cannot outlast the process.
package struct SpooledChannel: Sendable {
    package let view: ChannelView
    package let point: Timestamp
    let members: [MemberRecord]
    private(set) var authors: Set<UserID> = []
    private(set) var pages: [Range<Int>] = []
    private let file: ScratchFile

    package init(_ view: ChannelView, members: [MemberRecord], at point: Timestamp) throws {
        (self.view, self.members, self.point) = (view, members, point)
        self.file = try ScratchFile()
    }

    package mutating func append(_ messages: [MessageView], _ files: [KeptFile]) throws {
        // A deleted message is needed only as the root of a thread.
        let messages = messages.filter { $0.deletedAt == nil || $0.thread != nil }
        var writer = ByteWriter()
        writer.write(messages)
        writer.write(files)
        try writer.bytes.withUnsafeBytes { try self.file.append($0) }
        let start = self.pages.last?.upperBound ?? 0
        self.pages.append(start..<start + writer.bytes.count)
        self.authors.formUnion(messages.map(\.author))
    }

    func read(_ page: Range<Int>) throws -> (messages: [MessageView], files: [KeptFile]) {
        var reader = ByteReader(try self.file.read(page))
        return (try reader.readArray(), try reader.readArray())
    }
}
