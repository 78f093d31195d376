// A leader passes a read that meets its damage on to its followers.

import ChatMachine
import ChatModel
import ClusterModel
import Replication

extension ShardRouter {
    /// The completion of a read at this node's replica. On the loop, before that read begins.
    func orFollowers(
        _ shard: ShardID, _ query: any Query, _ complete: @escaping @Sendable (ReadOutcome) -> Void
    ) -> ReadCompletion {
        guard let term = self.host.termOfDamagedLeader(of: shard) else { return ReadCompletion.anywhere(complete) }
        return ReadCompletion.anywhere { (outcome: ReadOutcome) in
            guard case .unavailable = outcome else { return complete(outcome) }
            self.onLoop { self.askFollowers(shard, query, in: term, complete) }
        }
    }

    /// All at once, so that one that hangs delays nothing. The first result counts.
    private func askFollowers(
        _ shard: ShardID, _ query: any Query, in term: Term, _ complete: @escaping @Sendable (ReadOutcome) -> Void
    ) {
        guard let followers = self.host.followers(of: shard, in: term) else { return complete(.unavailable) }
        let nodes: [NodeID] = followers.nodes.filter { self.links.isConnected($0) }
        let request: ReadRequest = ReadRequest(
            shard: shard, query: query, isLocal: true, voucher: nil, floor: followers.floor)
        let first: Gathering<ReadOutcome> = Gathering<ReadOutcome>(count: 1) { complete($0[0]) }
        let replies: Gathering<Bool> = Gathering<Bool>(count: nodes.count) { _ in first.set(.unavailable, at: 0) }
        for (index, node) in nodes.enumerated() {
            self.links.read(request, at: node) { (reply: ReadReply) in
                if case .answer(let answer) = reply { first.set(.answer(answer), at: 0) }
                replies.set(true, at: index)
            }
        }
    }
}
