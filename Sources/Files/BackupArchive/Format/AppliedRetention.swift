import ClusterModel

/// The retention that an archive follows. A lower one applies only after a delay, because a mistyped option would delete
/// years of points.
struct AppliedRetention: Hashable, Sendable {
    private(set) var value = LongRetention()
    /// For how long writers have asked for less; nil if the last one has not.
    private(set) var loweredMilliseconds: Int64?

    mutating func advance(by elapsed: Duration) {
        self.loweredMilliseconds = self.loweredMilliseconds.map { $0 + elapsed.wholeMilliseconds }
    }

    mutating func follow(_ request: LongRetention.Request, after delay: Duration) {
        let wanted = LongRetention(days: request.days ?? self.value.days, months: request.months ?? self.value.months)
        let longest = LongRetention(
            days: max(self.value.days, wanted.days), months: max(self.value.months, wanted.months))
        let waited = self.loweredMilliseconds ?? 0
        let waits = longest != wanted && waited < delay.wholeMilliseconds
        (self.value, self.loweredMilliseconds) = waits ? (longest, waited) : (wanted, nil)
    }
}

extension AppliedRetention: Wire {
    func encode(into writer: inout ByteWriter) {
        writer.writeVariable(UInt64(clamping: self.value.days))
        writer.writeVariable(UInt64(clamping: self.value.months))
        writer.write(self.loweredMilliseconds != nil)
        if let loweredMilliseconds { writer.writeVariable(UInt64(clamping: loweredMilliseconds)) }
    }

    init(from reader: inout ByteReader) throws(WireError) {
        let days: UInt64 = try reader.readVariable()
        let months: UInt64 = try reader.readVariable()
        let isLowered: Bool = try reader.read()
        self.value = LongRetention(days: Int(clamping: days), months: Int(clamping: months))
        if isLowered { self.loweredMilliseconds = Int64(clamping: try reader.readVariable()) }
    }
}
