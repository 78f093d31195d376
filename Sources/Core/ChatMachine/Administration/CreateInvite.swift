import ChatModel
import ClusterModel

package struct CreateInvite: DirectoryCommand {
    package static let kind = CommandKind.createInvite
    package static var result: ResultCase<InviteRecord> { .invite }

    package let invite: InviteRecord
    package let actor: Principal

    package init(_ invite: InviteRecord, by actor: Principal) {
        self.invite = invite
        self.actor = actor
    }

    package var isWellFormed: Bool {
        (1...FormLimits.inviteUsesMax).contains(self.invite.usesMax) && self.invite.uses == 0
            && self.invite.createdBy == self.actor.user
    }

    package func encode(into writer: inout ByteWriter) {
        writer.write(self.invite)
        writer.write(self.actor)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.invite = try reader.read()
        self.actor = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> InviteRecord {
        try machine.createInvite(self.invite, self.actor, &effects)
    }
}
