import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Testing

@Suite struct FaultNoticeRuleTests {
    static let week = 7 * 24 * 60
    static let backup = ClusterWarning(.backupFailing, "")

    static func down(_ node: Int) -> ClusterWarning { ClusterWarning(.nodesDown, "", on: StatusRuleTests.node(node)) }

    /// The minutes at which administrators are notified. While `warnings` gives nil, no node runs.
    static func notices(in minutes: Int, _ warnings: (Int) -> [ClusterWarning]?) -> [Int] {
        var (ledger, start) = (FaultLedger(), 0)
        return (0..<minutes).filter { minute in
            guard let found = warnings(minute) else {
                start = minute
                return false
            }
            let change = FaultNoticeRule().change(
                to: ledger, for: found, at: Timestamp(milliseconds: Int64(minute) * 60_000),
                uptime: .seconds((minute - start) * 60))
            ledger = change?.ledger ?? ledger
            return change?.notifies == true
        }
    }

    @Test func `a lasting fault notifies after an hour, and then weekly`() {
        #expect(Self.notices(in: Self.week + 200) { _ in [Self.backup] } == [60, 60 + Self.week])
    }

    @Test(arguments: [3, 90])
    func `a fault that comes and goes notifies once`(period: Int) {
        #expect(Self.notices(in: 2_000) { ($0 / period).isMultiple(of: 2) ? [Self.backup] : [] } == [60])
    }

    @Test func `short faults, choices and a slow rolling restart notify nobody`() {
        #expect(Self.notices(in: 2_000) { $0 % 60 < 5 ? [Self.backup] : [] } == [])
        #expect(Self.notices(in: 2_000) { _ in [.init(.upgradeWaiting, ""), .init(.oneZone, "")] } == [])
        #expect(Self.notices(in: 9 * 20) { [Self.down($0 / 20), .init(.underReplicated, "")] } == [])
    }

    @Test func `a cluster that was off for a night has time to start`() {
        #expect(Self.notices(in: 700) { (2..<600).contains($0) ? nil : $0 < 603 ? [Self.down(1)] : [] } == [])
    }

    @Test func `a node that keeps crashing notifies`() {
        #expect(Self.notices(in: 200) { $0 % 3 == 2 ? nil : [.init(.crashed, "")] } == [60])
    }

    @Test func `a fault's consequence is no news, but another fault is`() {
        let lost = [Self.down(1), .init(.underReplicated, "")]
        #expect(Self.notices(in: 3_000) { lost + ($0 >= 2_000 ? [.init(.diskLow, "")] : []) } == [60, 2_001])
    }

    @Test func `a healthy cluster writes nothing`() {
        #expect(FaultNoticeRule().change(to: FaultLedger(), for: [], at: .zero, uptime: .seconds(900)) == nil)
    }
}
