import ChatModel
import ClusterModel

// Sign-ins through OIDC and SAML in the user's shard. Nodes verify; the log decides what is spent.

extension ShardMachine {
    mutating func acceptFlow(_ flow: AcceptedFlow, of user: UserID, _ effects: inout ApplyEffects) throws(Refusal) {
        guard let entry = self.users[user] else { throw .notFound }
        guard entry.record.deactivatedAt == nil else { throw .userDeactivated }
        var state = self.signOns[user] ?? SignOnState()
        if let known = state.flows.first(where: { $0.id == flow.id }) {
            // With the same ticket, the command was sent again.
            guard known.ticket == flow.ticket else { throw .challengeSpent }
            return
        }
        guard flow.expiresAt > max(self.clock, state.flowsForgottenThrough) else { throw .challengeSpent }
        while let first = state.flows.min(by: { $0.expiresAt < $1.expiresAt }),
            first.expiresAt <= self.clock || state.flows.count >= SignOnState.flowsMax
        {
            state.flowsForgottenThrough = max(state.flowsForgottenThrough, first.expiresAt)
            state.flows.removeAll { $0.id == first.id }
        }
        state.flows.append(flow)
        self.put(state, of: user, &effects)
    }

    mutating func startProviderSession(
        _ request: StartProviderSession, _ effects: inout ApplyEffects
    ) throws(Refusal) -> SessionRecord {
        let session = request.start.session
        guard var state = self.signOns[session.user],
            let place = state.flows.firstIndex(where: { $0.id == request.flow && $0.ticket == request.ticket })
        else { throw .challengeSpent }
        if let started = state.flows[place].session {
            guard started == session.id else { throw .challengeSpent }
            guard let known = self.users[session.user]?.sessions.first(where: { $0.id == started }) else {
                throw .sessionEnded
            }
            return known
        }
        guard !self.isCongested else { throw .congested }
        let started = try self.startSessionOn(session, request.start.detail, &effects)
        state.flows[place].session = session.id
        state.sessions = self.liveProviderSessions(of: session.user)
        state.sessions.append(ProviderSession(session.id, handles: request.handles))
        self.put(state, of: session.user, &effects)
        self.scheduleEnd(of: session)
        self.send(.setProviderSessions(session.user, state.sessions), to: .directory, &effects)
        self.markVerified(session.id, of: session.user, &effects)
        return started
    }

    func liveProviderSessions(of user: UserID) -> [ProviderSession] {
        let live = self.users[user]?.sessions ?? []
        return self.signOns[user]?.sessions.filter { live.place(of: $0.session, by: \.id).isPresent } ?? []
    }

    mutating func put(_ state: SignOnState, of user: UserID, _ effects: inout ApplyEffects) {
        self.signOns[user] = state
        self.record(.put(kind: .signOnState, key: RecordKey.of(user), value: state.encoded), &effects)
    }

    /// - Returns: false for a key that does not fit, or whose user is not there.
    mutating func restoreSignOnState(_ key: [UInt8], _ value: [UInt8]) throws(WireError) -> Bool {
        guard let user: UserID = RecordKey.id(key), self.users[user] != nil else { return false }
        self.signOns[user] = try SignOnState(encoded: value)
        return true
    }
}
