import ChatMachine
import ChatModel
import ClusterModel
import Replication

// The binary forms. Kind numbers are for ever.

extension CommandBatch: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.from)
        writer.writeCount(self.commands.count)
        for place in self.commands.indices { self.commands[place].encode(into: &writer) }
        // Without these flags, the batch has the form that earlier releases read.
        guard self.commands.indices.contains(where: { self.commands[$0].mayWait }) else { return }
        for place in self.commands.indices { writer.write(self.commands[place].mayWait) }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        let sender: NodeID = try reader.read()
        let count: Int = try reader.readCount(bytesEach: 4)
        var commands: [Item] = []
        commands.reserveCapacity(count)
        for _ in 0..<count { commands.append(try Item(of: sender, from: &reader)) }
        if !reader.isAtEnd { for place in 0..<count { commands[place].mayWait = try reader.read(Bool.self) } }
        self.init(from: sender, commands: commands)
    }

    /// - Parameters:
    ///   - count: how many there are.
    ///   - items: their binary forms, one behind the other.
    package static func encode(from node: NodeID, count: Int, _ items: [UInt8], into writer: inout ByteWriter) {
        writer.write(node)
        writer.writeCount(count)
        items.withUnsafeBytes { writer.append(raw: $0) }
    }
}

extension CommandBatch.Item {
    /// Stands in front of a ticket. No command begins with it.
    private static let ticketMark: UInt8 = 0

    fileprivate func encode(into writer: inout ByteWriter) {
        Self.encode(self.request, self.shard, into: &writer) { writer in
            if let ticket = self.ticket {
                writer.write(Self.ticketMark)
                ticket.encodeWithoutSender(into: &writer)
            }
            switch self.form {
            case .command(let command): writer.write(command: command)
            case .post(let post): post.encode(into: &writer)
            }
        }
    }

    /// - Parameter command: writes its binary form.
    @inline(__always)
    package static func encode(
        _ request: UInt64, _ shard: ShardID, into writer: inout ByteWriter, _ command: (inout ByteWriter) -> Void
    ) {
        writer.writeVariable(request)
        writer.write(shard)
        command(&writer)
    }
    fileprivate init(of sender: NodeID, from reader: inout ByteReader) throws(WireError) {
        let request = try reader.readVariable()
        let shard: ShardID = try reader.read()
        var ticket: Ticket?
        if !reader.isAtEnd, reader.array[reader.position] == Self.ticketMark {
            _ = try reader.read(UInt8.self)
            ticket = try Ticket(of: sender, from: &reader)
        }
        if let post = ReceivedPost(from: &reader) {
            self.init(request: request, shard: shard, ticket: ticket, form: .post(post))
        } else {
            self.init(request: request, shard: shard, ticket: ticket, command: try reader.readCommand())
        }
    }
}

extension ResultBatch: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.from)
        writer.write(self.results)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(from: try reader.read(), results: try reader.readArray(bytesEach: 2))
    }
}

extension ResultBatch.Item: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.writeVariable(self.request)
        writer.write(self.outcome)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(request: try reader.readVariable(), outcome: try reader.read())
    }
}

extension ForwardedOutcome: Wire {
    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .applied(let result):
            writer.write(tag: 1)
            writer.write(result)
        case .notLeader(let leader):
            writer.write(tag: 2)
            writer.write(leader)
        case .overloaded:
            writer.write(tag: 3)
        case .storageFull:
            writer.write(tag: 4)
        case .posted(let seq, let time):
            writer.write(tag: 5)
            writer.writeVariable(seq)
            writer.write(time)
        case .repeated:
            writer.write(tag: 6)
        case .superseded(let run):
            writer.write(tag: 7)
            writer.write(run)
        }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.readTag() {
        case 1: self = .applied(try reader.read())
        case 2: self = .notLeader(try reader.readOptional())
        case 3: self = .overloaded
        case 4: self = .storageFull
        case 5: self = .posted(seq: try reader.readVariable(), at: try reader.read())
        case 6: self = .repeated
        case 7: self = .superseded(by: try reader.read())
        case let kind: throw .unknownKind(UInt64(kind), of: "ForwardedOutcome")
        }
    }
}

extension ReadRequest: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.shard)
        // Earlier releases know only 0 and 1, as a Bool.
        let mode: UInt16 = self.floor != nil ? 2 : self.isLocal ? 1 : 0
        writer.write(tag: mode)
        writer.write(query: self.query)
        writer.write(self.voucher)
        if let floor = self.floor { writer.write(floor) }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        let shard: ShardID = try reader.read()
        let mode: UInt16 = try reader.readTag()
        guard mode <= 2 else { throw .unknownKind(UInt64(mode), of: "ReadRequest") }
        self.init(
            shard: shard, query: try reader.readQuery(), isLocal: mode > 0, voucher: try reader.readOptional())
        if mode == 2 { self.floor = try reader.read(ReadFloor.self) }
    }
}

extension ReadReply: Wire {
    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .answer(let answer):
            writer.write(tag: 1)
            writer.write(answer)
        case .notLeader(let leader):
            writer.write(tag: 2)
            writer.write(leader)
        case .unavailable:
            writer.write(tag: 3)
        case .overloaded:
            writer.write(tag: 4)
        }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.readTag() {
        case 1: self = .answer(try reader.read())
        case 2: self = .notLeader(try reader.readOptional())
        case 3: self = .unavailable
        case 4: self = .overloaded
        case let kind: throw .unknownKind(UInt64(kind), of: "ReadReply")
        }
    }
}

extension FeedBatch: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.from)
        writer.write(self.items)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(from: try reader.read(), items: try reader.readArray(bytesEach: 2))
    }
}

extension InterestChange: Wire {
    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .subscribe(let channel, let seq):
            writer.write(tag: 1)
            writer.write(channel)
            writer.writeVariable(seq)
        case .unsubscribe(let channel):
            writer.write(tag: 2)
            writer.write(channel)
        case .watch(let user):
            writer.write(tag: 3)
            writer.write(user)
        case .unwatch(let user):
            writer.write(tag: 4)
            writer.write(user)
        case .renew:
            writer.write(tag: 5)
        case .absentChannel(let channel):
            writer.write(tag: 6)
            writer.write(channel)
        case .absentUser(let user):
            writer.write(tag: 7)
            writer.write(user)
        case .notices(let shard, let position, let follows):
            writer.write(tag: 8)
            writer.write(shard)
            writer.write(position)
            writer.write(follows)
        }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.readTag() {
        case 1: self = .subscribe(try reader.read(), after: try reader.readVariable())
        case 2: self = .unsubscribe(try reader.read())
        case 3: self = .watch(try reader.read())
        case 4: self = .unwatch(try reader.read())
        case 5: self = .renew
        case 6: self = .absentChannel(try reader.read())
        case 7: self = .absentUser(try reader.read())
        case 8:
            self = .notices(try reader.read(), after: try reader.readOptional(), follows: try reader.read(Bool.self))
        case let kind: throw .unknownKind(UInt64(kind), of: "InterestChange")
        }
    }
}

extension InterestBatch: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.from)
        writer.write(self.changes)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(from: try reader.read(), changes: try reader.readArray(bytesEach: 1))
    }
}
