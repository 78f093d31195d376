import ChatMachine
import ChatModel
import ClusterModel
import Raft

/// What the writer learns from the entries that it copies. It decodes only the commands that it needs.
struct EntryScan {
    /// Files whose content became final, with the state that their last `SettleFile` gave them.
    var settled: [FileID: FileState] = [:]
    /// The time of the first command that was not the writer's own.
    var firstWrite: Timestamp?
    /// The highest index so far. A renewed chain repeats entries that earlier points have, and these are no new writes.
    var lastIndex: LogIndex = .zero

    mutating func add(_ entries: [Entry]) throws(WireError) {
        for entry in entries {
            let isNew: Bool = entry.index > self.lastIndex
            self.lastIndex = max(self.lastIndex, entry.index)
            guard case .command(let bytes) = entry.payload else { continue }
            var places = LoggedCommandPlaces(bytes)
            while let place = try places.next() {
                var reader = ByteReader(bytes, in: place)
                _ = try reader.read(UInt8.self)  // The version of the rules.
                let time: Timestamp = try reader.read()
                let head = try CommandHead(from: &reader)
                if isNew, head.kind != .claimBackupLease, head.kind != .recordBackupPoint {
                    self.firstWrite = self.firstWrite ?? time
                }
                guard head.kind == .settleFile else { continue }
                let command = try SettleFile(from: &reader, after: head)
                self.settled[command.file] = command.state
            }
        }
    }
}
