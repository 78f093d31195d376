// Reads: ReadIndex at the leader, then the machine's memory, then, for history, the projection.

import ChatMachine
import ChatModel
import ClusterModel
import NIOCore
import Projections

extension ShardReplica {
    /// The core has proved that this replica led when the read arrived: serve it once `index` is applied.
    func readReady(_ token: UInt64, _ index: LogIndex) {
        if let asker = self.membershipQuestions.removeValue(forKey: token) {
            return self.host.answerMembership(self, asker)
        }
        guard let read = self.readsByToken.removeValue(forKey: token) else { return }
        self.serve(read, onceApplied: index)
    }

    func serve(_ read: PendingRead, onceApplied index: LogIndex) {
        if index <= self.appliedIndex {
            self.serve(read)
        } else if self.mayQueueRead {
            self.readsAwaitingApply.append((index, read))
        } else {
            read.complete(.unavailable)
        }
    }

    func serveReadsAwaitingApply() {
        guard !self.readsAwaitingApply.isEmpty else { return }
        let waiting = self.readsAwaitingApply
        self.readsAwaitingApply.removeAll(keepingCapacity: true)
        for item in waiting {
            if item.index <= self.appliedIndex { self.serve(item.read) } else { self.readsAwaitingApply.append(item) }
        }
    }

    /// Answers from what this replica has applied, without asking anybody.
    func readLocally(
        _ query: any Query, search: SearchErrand? = nil, deadline: NIODeadline? = nil, _ complete: ReadCompletion
    ) {
        let read = PendingRead(query: query, search: search, deadline: deadline, complete: complete)
        if self.admits(read) { self.serve(read, mayBePast: true) }
    }

    private func serve(_ read: PendingRead, mayBePast: Bool = false, since: UInt64? = nil) {
        // Whoever asked may have gone while the quorum was.
        if let search = read.search, !search.ticket.isWanted { return read.complete(.unavailable) }
        if self.host.hasExpired(read.deadline) { return read.complete(.unavailable) }
        let since: UInt64 = since ?? self.host.milliseconds
        let found = self.readMachine({ $0.answer(read.query) }, since: since, deadline: read.deadline) {
            [unowned self] failure in
            if let failure { read.complete(failure) } else { self.serve(read, mayBePast: mayBePast, since: since) }
        }
        switch found {
        case nil: break
        case .answer(let answer):
            read.complete(.answer(answer))
        case .needsHistory(let request) where self.damage?.mayAnswer(request) == false:
            read.complete(self.outcomeOfDamage)
        case .needsHistory where !self.mayQueueRead:
            read.complete(.unavailable)
        case .needsHistory(.search(let search)):
            self.serve(search, read)
        case .needsHistory(let request):
            let answer = { self.readRows(request, for: read) }
            if self.damage?.isWritable == false { return answer() }
            // Rows that find no room may wait for long. Messages that have theirs are shown to who asks for no more.
            if mayBePast, self.host.diskState == .full, request.isOfMessages { return answer() }
            self.whenProjected(self.historyIndex, orElse: { read.complete(.notLeader(nil)) }, answer)
        }
    }

    /// On threads of its own: pages of history never wait for a search to end.
    private func serve(_ search: ShardSearch, _ read: PendingRead) {
        var search = search
        search.step = read.search?.step ?? .everything
        let asked = search
        let bots: SearchedBots?
        if search.request.filters.isByBot == nil {
            bots = nil
        } else {
            guard let directory = self.host.directoryMachine else { return read.complete(.unavailable) }
            bots = SearchedBots(of: search, in: self.machine, directory: directory)
        }
        let ticket: SearchTicket? = read.search?.ticket
        self.whenProjected(self.historyIndex, orElse: { read.complete(.notLeader(nil)) }) { [self] in
            let projection = self.projection
            self.host.search(
                in: self, ticket,
                {
                    let request: ShardSearch = bots?.narrowing(asked) ?? asked
                    guard request.step == .positions else { return .answer(try projection.answer(.search(request))) }
                    var rest: SearchRequest = request.request
                    if let oldest = ticket?.oldest { rest.narrow(from: oldest) }
                    return .positions(
                        try projection.positions(
                            of: ShardSearch(channels: request.channels, request: rest, step: .positions)))
                }, read.complete)
        }
    }
}

extension HistoryRequest {
    /// Whether the newest may be missing in the answer without harm. Of events each must come, and none may be skipped.
    fileprivate var isOfMessages: Bool {
        switch self {
        case .messages, .scatteredMessages, .message: true
        case .events, .views, .thread, .lostThread, .edits, .heldEvents, .items, .search: false
        }
    }
}
