import ChatModel
import ClusterModel
import HashTreeCollections

/// Accounts and their identities. An account may still be in creation. Nodes know the query since data version 4.
package enum FindIdentities: DirectoryQuery {
    package static let kind = QueryKind.identities
    package static var result: AnswerCase<[AccountIdentities]> {
        AnswerCase(wrap: { .identities($0) }, unwrap: { if case .identities(let value) = $0 { value } else { nil } })
    }

    /// One `sid` belongs to one person, unless the provider is broken.
    private static let holdersMax = 100

    case ofUser(UserID)
    case withIdentity(IdentityKey)
    /// One of `ProviderSession.handles`.
    case withSession(Digest)
    /// These two are values of a `ProviderNote`. Since data version 5.
    case withUsername(Digest)
    case withSCIMUser(SCIMID)

    package func encode(into writer: inout ByteWriter) {
        switch self {
        case .ofUser(let user):
            writer.write(tag: 1)
            writer.write(user)
        case .withIdentity(let key):
            writer.write(tag: 2)
            writer.write(key)
        case .withSession(let handle):
            writer.write(tag: 3)
            writer.write(handle)
        case .withUsername(let digest):
            writer.write(tag: 4)
            writer.write(digest)
        case .withSCIMUser(let id):
            writer.write(tag: 5)
            writer.write(id)
        }
    }
    package init(from reader: inout ByteReader) throws(WireError) {
        switch try reader.readTag() {
        case 1: self = .ofUser(try reader.read())
        case 2: self = .withIdentity(try reader.read())
        case 3: self = .withSession(try reader.read())
        case 4: self = .withUsername(try reader.read())
        case 5: self = .withSCIMUser(try reader.read())
        default: throw .invalid("identity lookup")
        }
    }

    package func answer(from machine: ShardMachine) throws(Refusal) -> QueryOutcome<[AccountIdentities]> {
        let users: [UserID] =
            switch self {
            case .ofUser(let user): [user]
            case .withIdentity(let key): machine.identities.users[key].map { [$0] } ?? []
            case .withSession(let handle): machine.identities.holders[handle]?.sorted() ?? []
            case .withUsername(let digest): machine.identities.noted[.username(digest)]?.sorted() ?? []
            case .withSCIMUser(let id): machine.identities.noted[.scimUser(id)]?.sorted() ?? []
            }
        return .answer(users.prefix(Self.holdersMax).map { AccountIdentities($0, machine.identities(of: $0)) })
    }
}
