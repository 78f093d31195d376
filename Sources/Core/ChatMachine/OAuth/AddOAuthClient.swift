import ChatModel
import ClusterModel

/// An administrator adds a client to the list. Nothing changes if its id or its `client_id` is there already.
package struct AddOAuthClient: DirectoryCommand {
    package static let kind = CommandKind.addOAuthClient
    package static var introducedIn: FeatureVersion { .fifth }

    package let client: OAuthClient
    package let actor: Principal

    package init(_ client: OAuthClient, by actor: Principal) {
        self.client = client
        self.actor = actor
    }

    package var isWellFormed: Bool { self.client.isWellFormed }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.client)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.init(try reader.read(), by: try reader.read())
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) {
        try machine.addClient(self.client, by: self.actor, &effects)
    }
}
