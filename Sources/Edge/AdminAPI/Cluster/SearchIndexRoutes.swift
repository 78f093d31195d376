import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import HTTPTypes
import JSON
import RouteKit
import UseCases

/// What an operator does about the index of texts.
struct SearchIndexRoutes: Sendable {
    let actions: ChatActions

    var routes: [RestRoute] {
        [
            RestRoute(.post, "/v1/admin/search/rebuild", .admin(.account), doc: .rebuildSearch) {
                try await self.rebuildSearch($0)
            }
        ]
    }

    /// All nodes make their index anew, beside everything else that they do.
    private func rebuildSearch(_ call: RestCall) async throws -> RestAnswer {
        // Written down first: what is done to the cluster must not go unseen.
        try await self.actions.perform(
            RecordAudit(
                AuditNote(
                    actor: try call.actor.user, action: "search.rebuild", target: "", details: [],
                    at: self.actions.now())))
        let rebuild = await self.actions.chat.rebuildSearch()
        return .json(.accepted) { writer in
            writer.beginObject()
            writer.nodes("nodes", rebuild.told)
            writer.nodes("unreached", rebuild.missing)
            writer.endObject()
        }
    }
}

extension JSONWriter {
    fileprivate mutating func nodes(_ name: String, _ nodes: [NodeID]) {
        self.key(name)
        self.beginArray()
        for node in nodes { self.value(node.description) }
        self.endArray()
    }
}

extension RouteDoc {
    static let rebuildSearch = RouteDoc(
        "rebuildSearch", .administration, "Rebuild the search index on every reachable node.",
        answers: [
            .json(
                202,
                .object([
                    .init("nodes", .described(.array(.text), "The nodes that started rebuilding.")),
                    .init("unreached", .described(.array(.text), "The nodes that did not respond.")),
                ]), "The rebuild has started. Searches fail with `search_behind` until it finishes.")
        ])
}
