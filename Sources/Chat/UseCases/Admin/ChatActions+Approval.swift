import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Logging

extension ChatActions {
    package func integrations(_ query: ListIntegrations, _ consistency: Consistency = .linearizable) async throws
        -> [Integration]
    {
        guard self.hasFifthVersion else { throw Problem(.unsupportedVersion) }
        return try await self.answer(query, consistency)
    }

    /// For owners, who must see at once that what they have created waits. In the order of `ids`.
    package func states(of ids: [IntegrationID], _ consistency: Consistency = .linearizable) async throws
        -> [IntegrationState]
    {
        guard self.hasFifthVersion, !ids.isEmpty else { return ids.map { _ in .active } }
        return try await self.answer(GetIntegrationStates(ids), consistency)
    }

    package func state(of id: IntegrationID) async throws -> IntegrationState {
        try await self.states(of: [id]).first ?? .active
    }

    package func setState(
        _ state: IntegrationState, of id: IntegrationID, version: UInt64, by actor: Principal, _ logger: Logger
    ) async throws -> Integration {
        guard self.hasFifthVersion else { throw Problem(.unsupportedVersion) }
        do {
            try await self.performRepeatedly(
                SetIntegrationState(
                    id, state, version: version, decision: self.runtime.randomNumber(in: 1...UInt64.max), by: actor))
        } catch let problem as Problem where problem.code == .conflict {
            // A retry meets the version that its own decision has made.
            let current = try await self.integrations(ListIntegrations(id: id, viewer: actor)).first?.approval
            guard current?.version == version + 1, current?.state == state else {
                throw Problem(.conflict, detail: "The integration has changed since that version. Review it again.")
            }
        }
        await self.clearNotifications(.approval, logger) {
            try await self.integrations(ListIntegrations(state: .waiting, viewer: actor)).isEmpty
        }
        guard let changed = try await self.integrations(ListIntegrations(id: id, viewer: actor)).first else {
            throw Problem(.notFound)
        }
        return changed
    }
}
