import ClusterModel
import Testing

@testable import ChatMachine
@testable import ChatModel
@testable import Samples

@Suite struct GoldenTests {
    /// The table in `Golden.swift` is what older nodes wrote to their disks. A changed line is a changed format: use a
    /// tagged field or a new number instead. The order of the lines does not matter.
    @Test func `no number and no layout has changed`() {
        var values = ValueGenerator(seed: 2024)
        // The samples' module cannot see these records.
        let channel = ChannelID(high: 0x0101_0101_0101_0101, low: 0x0101_0101_0101_0101)
        let erasure = Sample("incomplete", PersonErasure(messages: .delete, incomplete: [channel]))
        let solo = Sample("solo", PersonErasure(messages: .delete, solo: [channel]))
        let origin = AccountOrigin(.open, role: .member)
        let reservation = Sample("origin", DirectoryState.Reservation(displayName: "a", invite: nil, origin: origin))
        var inbox = Inbox(emptyAfter: 9)
        inbox.settled = SettledEntries(generation: 1, through: 8, open: [2, 7])
        let records = [erasure, solo, reservation, Sample("settled", inbox)]
        let now = (values.samples() + records).map { "\($0.name) \(Self.hexadecimal($0.bytes))" }
        let golden = Golden.table.split(separator: "\n").map(String.init)
        for line in Set(golden).subtracting(now).sorted() {
            Issue.record("No sample has these bytes any more: \(line)")
        }
        for line in Set(now).subtracting(golden).sorted() { Issue.record("If it is new, add to Golden.swift: \(line)") }
    }

    @Test func `a named sample does not depend on what was drawn before it`() {
        var values = ValueGenerator(seed: 1)
        let first = values.sample("a") { $0.user() }
        _ = values.samples()
        #expect(values.sample("a") { $0.user() }.bytes == first.bytes)
        #expect(values.sample("b") { $0.user() }.bytes != first.bytes)
        #expect(ValueGenerator(seed: 2).sample("a") { $0.user() }.bytes != first.bytes)
    }

    @Test func `every command and query has a golden line`() {
        let tags = Dictionary(grouping: Golden.table.split(separator: "\n")) { $0.prefix { $0 != "." } }
            .mapValues { $0.map { $0.drop { $0 != " " }.dropFirst() } }
        for kind in CommandKind.allCases {
            #expect(tags["Command"]?.contains { $0.starts(with: Self.hexadecimal(kind.tagBytes)) } == true, "\(kind)")
        }
        for kind in QueryKind.allCases {
            #expect(tags["Query"]?.contains { $0.starts(with: Self.hexadecimal(kind.tagBytes)) } == true, "\(kind)")
        }
    }

    static func hexadecimal(_ bytes: [UInt8]) -> String {
        bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
    }
}
