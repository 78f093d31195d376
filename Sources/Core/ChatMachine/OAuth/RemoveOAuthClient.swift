import ChatModel
import ClusterModel

/// An administrator removes a client from the list, and all its grants end. One that is not there was removed already.
package struct RemoveOAuthClient: DirectoryCommand {
    package static let kind = CommandKind.removeOAuthClient
    package static var introducedIn: FeatureVersion { .fifth }

    package let id: OAuthClientID
    package let actor: Principal

    package init(_ id: OAuthClientID, by actor: Principal) {
        self.id = id
        self.actor = actor
    }

    package var isWellFormed: Bool { true }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.id)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), by: try reader.read())
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        if let refusal = machine.refusal(of: self.actor, below: .admin) { throw refusal }
        guard let client = machine.oauth.clients.first(where: { $0.id == self.id }) else { return }
        guard !machine.isCongested else { throw .congested }
        machine.removeClient(client, by: self.actor.user, &effects)
    }
}
