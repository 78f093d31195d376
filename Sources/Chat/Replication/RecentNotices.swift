import ChatModel
import ClusterModel
import DequeModule

/// The latest notices of one replica, for nodes that have missed some. In memory only, and bounded in bytes.
struct RecentNotices {
    /// For all shards of a node together.
    static let nodeBytesMax = 8 << 20
    /// For one shard, however many there are.
    static let shardBytesMin = 64 << 10

    private let shard: ShardID
    private let bytesMax: Int
    private var ring: Deque<LoggedNotice> = []
    private var bytes = 0
    private var floor: NoticePosition

    /// - Parameter floor: Where the replica's state stands.
    init(shard: ShardID, after floor: NoticePosition, shardCount: Int) {
        self.shard = shard
        self.floor = floor
        self.bytesMax = max(Self.shardBytesMin, Self.nodeBytesMax / shardCount)
    }

    private var last: NoticePosition { self.ring.last?.position ?? self.floor }

    /// - Parameter entry: The end of the entry that is being applied.
    mutating func append(_ notice: UserNotice, for user: UserID, in entry: NoticePosition) -> LoggedNotice {
        let previous = self.last
        let isSameEntry = previous.incarnation == entry.incarnation && previous.index == entry.index
        let position = NoticePosition(entry.incarnation, entry.index, ordinal: isSameEntry ? previous.ordinal &+ 1 : 0)
        let logged = LoggedNotice(shard: self.shard, previous: previous, position: position, user: user, notice: notice)
        self.ring.append(logged)
        self.bytes += Self.estimatedBytes(of: notice)
        while self.bytes > self.bytesMax, let oldest = self.ring.popFirst() {
            self.bytes -= Self.estimatedBytes(of: oldest.notice)
            self.floor = oldest.position
        }
        return logged
    }

    /// Empty if some of them are gone: the rest would be of no use.
    func notices(after position: NoticePosition) -> [LoggedNotice] {
        guard position >= self.floor else { return [] }
        let count = self.ring.reversed().prefix(while: { $0.position > position }).count
        return Array(self.ring.suffix(count))
    }

    func mark(applied: NoticePosition) -> NoticeMark {
        NoticeMark(shard: self.shard, floor: self.floor, last: self.last, applied: applied)
    }

    private static func estimatedBytes(of notice: UserNotice) -> Int {
        switch notice {
        case .surfaceChanged(let frame): 128 + frame.count
        case .commandInvoked(let invocation): 512 + invocation.text.utf8.count
        case .commandAnswered(let answer): 512 + answer.text.utf8.count
        case .userUpdated, .callRinging: 1_024
        default: 160
        }
    }
}
