import ClusterModel

/// The microseconds that an imported message's time had beyond its milliseconds. With them it keeps Slack's `ts`.
///
/// It is stored as the message's client id, which edits and deletions keep, and which no author gave such a message.
/// Since data version 5.
package struct SourceStamp: Hashable, Sendable {
    package static let range: ClosedRange<Int64> = 0...999

    package let microseconds: Int64
    /// A later run added it. Apps may know the message by another `ts` already, so they keep getting that one.
    package let isLate: Bool

    package init(microseconds: Int64, isLate: Bool = false) {
        self.microseconds = microseconds
        self.isLate = isLate
    }

    package init?(clientID: String?) {
        guard let bytes = clientID?.utf8, bytes.count == 4, bytes.first == 1 || bytes.first == 2,
            bytes.dropFirst().allSatisfy({ (0x30...0x39).contains($0) })
        else { return nil }
        self.init(microseconds: bytes.dropFirst().reduce(0) { $0 * 10 + Int64($1 - 0x30) }, isLate: bytes.first == 2)
    }

    package var clientID: String { (self.isLate ? "\u{2}" : "\u{1}") + String(1_000 + self.microseconds).dropFirst() }
}

extension MessageContent {
    package var sourceStamp: SourceStamp? { SourceStamp(clientID: self.clientID) }
}

extension MessageView {
    /// The `ts` with which Slack knew an imported message, in microseconds since 1970, if apps are to get it.
    package var sourceTime: Int64? {
        self.content.sourceStamp.flatMap { $0.isLate ? nil : self.createdAt.milliseconds * 1_000 + $0.microseconds }
    }
}
