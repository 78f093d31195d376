import ChatModel
import ClusterModel

/// `CreateInvite` for an invite that names channels or ends a guest's account.
package struct CreateInviteWithTerms: DirectoryCommand {
    package static let kind = CommandKind.createInviteWithTerms
    package static var result: ResultCase<InviteRecord> { .invite }
    package static var introducedIn: FeatureVersion { .fifth }

    package let create: CreateInvite
    package let terms: InviteTerms

    package init(_ create: CreateInvite, _ terms: InviteTerms) {
        self.create = create
        self.terms = terms
    }

    package var isWellFormed: Bool {
        self.create.isWellFormed && self.terms.invite == self.create.invite.id && !self.terms.isEmpty
            && self.terms.isWellFormed(for: self.create.invite.role)
    }

    package func encode(into writer: inout ByteWriter) {
        self.create.encode(into: &writer)
        writer.write(self.terms)
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        self.create = try CreateInvite(from: &reader)
        self.terms = try reader.read()
    }

    package func decide(on machine: inout ShardMachine, _ effects: inout ApplyEffects) throws(Refusal) -> InviteRecord {
        try machine.createInvite(self.create.invite, terms: self.terms, self.create.actor, &effects)
    }
}
