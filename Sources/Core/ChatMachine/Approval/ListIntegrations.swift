import ChatModel
import ClusterModel
import HashTreeCollections

/// Bots and outgoing webhooks in the order of their ids, for administrators. Since data version 5.
package struct ListIntegrations: DirectoryQuery {
    package static let kind = QueryKind.integrations
    package static var result: AnswerCase<[Integration]> { .list() }

    /// nil for all.
    private let id: IntegrationID?
    private let state: IntegrationState?
    private let after: IntegrationID?
    private let limit: UInt32
    private let viewer: Principal

    package init(
        id: IntegrationID? = nil, state: IntegrationState? = nil, after: IntegrationID? = nil, limit: UInt32 = 1,
        viewer: Principal
    ) {
        self.id = id
        self.state = state
        self.after = after
        self.limit = limit
        self.viewer = viewer
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.state)
        writer.write(self.after)
        writer.write(self.limit)
        writer.write(self.viewer)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.id = try reader.readOptional()
        self.state = try reader.readOptional()
        self.after = try reader.readOptional()
        self.limit = try reader.read()
        self.viewer = try reader.read()
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[Integration]> {
        if let refusal = machine.refusal(of: self.viewer, below: .admin) { throw refusal }
        let ids = self.candidates(in: machine).filter { id in
            (self.after.map { id > $0 } ?? true) && (self.state.map { $0 == machine.approval(of: id).state } ?? true)
        }
        var page: [Integration] = []
        for id in ids.sorted() where page.count < ShardMachine.page(self.limit) {
            if let integration = machine.integration(id) { page.append(integration) }
        }
        return .answer(page)
    }

    private func candidates(in machine: ShardMachine) -> [IntegrationID] {
        if let id = self.id { return [id] }
        guard self.state ?? .active == .active else { return Array(machine.approvals.keys) }
        let bots: [IntegrationID] = machine.bots.keys.map { .bot($0) }
        return bots + machine.directory.outgoingHooks.map { .webhook($0.id) }
    }
}
