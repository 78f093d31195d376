import ClusterModel

extension OutgoingHook: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.name)
        writer.write(self.url)
        writer.write(self.events.rawValue)
        writer.write(self.channels != nil)
        if let channels = self.channels { writer.write(channels) }
        writer.write(self.secret)
        writer.write(self.replaced)
        writer.write(self.pause)
        writer.writeVariable(UInt64(self.retrySeconds.count))
        for seconds in self.retrySeconds { writer.write(seconds) }
        writer.write(self.postsAnswers)
        writer.write(self.createdBy)
        writer.write(self.createdAt)
        writer.writeVariable(self.version)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            id: try reader.read(), name: try reader.read(String.self, max: WireLimits.name), url: try reader.read(),
            events: EventKinds(rawValue: try reader.read()),
            channels: try reader.read(Bool.self) ? try reader.readArray(bytesEach: 16) : nil,
            secret: try reader.read(), replaced: try reader.readOptional(),
            pause: try reader.readOptionalText(max: WireLimits.name),
            retrySeconds: try reader.readSeconds(), postsAnswers: try reader.read(),
            createdBy: try reader.read(), createdAt: try reader.read(), version: try reader.readVariable())
    }
}

extension ByteReader {
    fileprivate mutating func readSeconds() throws(WireError) -> [UInt32] {
        var seconds: [UInt32] = []
        for _ in 0..<(try self.readCount(bytesEach: 4)) { seconds.append(try self.read()) }
        return seconds
    }
}

extension OutgoingHook.ReplacedSecret: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.secret)
        writer.write(self.until)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), until: try reader.read())
    }
}

extension HookAttempt: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.at)
        writer.write(self.status ?? 0)
        writer.write(self.failure)
        writer.writeVariable(UInt64(self.milliseconds))
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        let at: Timestamp = try reader.read()
        let status: UInt16 = try reader.read()
        let failure = try reader.readOptionalText(max: WireLimits.text)
        guard let milliseconds = UInt32(exactly: try reader.readVariable()) else { throw .invalid("attempt") }
        self.init(at: at, status: status == 0 ? nil : status, failure: failure, milliseconds: milliseconds)
    }
}

extension HookDelivery: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.event)
        writer.write(self.kind)
        writer.write(self.attempts)
        writer.write(self.answer)
        writer.write(self.next)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            event: try reader.read(), kind: try reader.read(), attempts: try reader.readArray(bytesEach: 12),
            answer: try reader.read(), next: try reader.readOptional())
    }
}

extension HookReport: Wire {
    package func encode(into writer: inout ByteWriter) {
        writer.write(self.hook)
        writer.write(self.channel)
        writer.write(number: self.through)
        writer.write(self.deliveries)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(
            hook: try reader.read(), channel: try reader.read(), through: try reader.readOptionalNumber(),
            deliveries: try reader.readArray(bytesEach: 21))
    }
}
