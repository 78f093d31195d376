import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Placement
import Raft
import Routing

/// Checks that no command is applied twice, or after an answer other than `outcome_unknown`.
///
/// It knows a command by its bytes and not by its ticket. Equal commands therefore share one account.
struct CommandLedger {
    private struct Account {
        /// How many applications the submissions and their answers can explain.
        var allowed: Int = 0
        var applied: Int = 0
        /// Submissions without an answer, or with an unknown outcome.
        var unsettled: Int = 0
        var isExempt: Bool = false
    }

    /// Leaders also propose these by themselves.
    private static let dutyKinds: Set<CommandKind> = [
        .activateNodes, .removeNode, .confirmName, .releaseName, .settleChannelName,
    ]

    private var accounts: [[UInt8]: Account] = [:]
    /// They apply nothing, and only tell which commands of an entry a replica skips.
    private var gates: [ShardID: ShardMachine] = [:]
    private(set) var applications: Int = 0

    /// - Parameter isPromised: false if the router does not know yet that data version 6 is active.
    mutating func submitted(_ command: any Command, isPromised: Bool) {
        let key: [UInt8] = Self.key(command)
        var account: Account = self.accounts[key] ?? Account()
        account.allowed += 1
        account.unsettled += 1
        if !isPromised || Self.dutyKinds.contains(command.kind) { account.isExempt = true }
        self.accounts[key] = account
    }

    /// - Returns: the violation, if any.
    mutating func answered(_ command: any Command, _ result: Result<CommandResult, ServiceError>) -> String? {
        let key: [UInt8] = Self.key(command)
        guard var account = self.accounts[key], !account.isExempt, result != .failure(.outcomeUnknown) else {
            return nil
        }
        if case .failure = result { account.allowed -= 1 }
        account.unsettled -= 1
        let isExplained: Bool = account.applied <= account.allowed
        if account.unsettled == 0 { account.allowed = account.applied }
        self.accounts[key] = account
        return isExplained ? nil : "a command was applied, and its answer is \(result): \(command)"
    }

    /// Call it once for each entry, in the log's order.
    ///
    /// - Returns: the violation, if any.
    mutating func applied(_ entry: Entry, of shard: ShardID) -> String? {
        guard case .command(let bytes) = entry.payload else { return nil }
        var effects = ApplyEffects()
        do throws(WireError) {
            for place in try self.gates[shard, default: ShardMachine(shard: shard)]
                .admitted(bytes, at: entry.index, into: &effects)
            {
                let command: any Command = try LoggedCommand(encoded: bytes, in: place).command
                if let violation = self.applied(command) { return "shard \(shard) at \(entry.index) \(violation)" }
            }
        } catch {
            return "shard \(shard) applied index \(entry.index), which does not decode: \(error)"
        }
        return nil
    }

    mutating func applied(_ command: any Command) -> String? {
        let key: [UInt8] = Self.key(command)
        guard var account = self.accounts[key], !account.isExempt else { return nil }
        account.applied += 1
        self.applications += 1
        self.accounts[key] = account
        return account.applied <= account.allowed ? nil : "applied a command twice, or after its answer: \(command)"
    }

    private static func key(_ command: any Command) -> [UInt8] { LoggedCommand(at: .zero, command: command).encoded }
}

extension NodeWorld {
    /// The way of every client's command into a router.
    func submit(
        _ command: any Command, to router: ShardRouter,
        completion: @escaping @Sendable (Result<CommandResult, ServiceError>) -> Void
    ) {
        let isCounted: Bool = self.swarm.countsCommands
        if isCounted { self.ledger.submitted(command, isPromised: router.directory.registry.activeVersion >= .sixth) }
        router.perform(command, mayWait: command is ReadChannel) { [unowned self] result in
            // A replica answers before its witness hears of the entry.
            self.scheduler.schedule {
                if isCounted, let violation = self.ledger.answered(command, result) {
                    self.oracle.fail("at \(self.scheduler.now), \(violation)")
                }
                completion(result)
            }
        }
    }
}
