import ChatMachine
import ChatModel
import ClusterModel

enum SignOnSamples {
    private static let ones: UInt64 = 0x0101_0101_0101_0101
    private static let person = UserID(high: 2 * ones, low: 2 * ones)
    private static let session = SessionID(high: 3 * ones, low: 3 * ones)
    private static let time = Timestamp(milliseconds: 5)
    private static let identity = IdentityKey(provider: "p", subject: [0xFF])
    private static let flow = AcceptedFlow(.zero, ticket: ones, expiresAt: time)
    private static let sessions = [ProviderSession(session, handles: [.zero])]

    static let reserve = ReserveManagedAccount(
        UniqueName(kind: .user, name: "a"), person, displayName: "b", role: .admin, identity: identity)
    static let link = LinkIdentity(identity, to: person, isOwnAction: true)
    static let unlink = UnlinkIdentity("p", from: person, keeping: "q")
    static let standing = SetManagedStanding(person, role: .member, isDeactivated: nil, source: .provider("p"))
    static let accept = AcceptFlow(flow, of: person)
    static let start = StartProviderSession(
        StartSessionOn(
            SessionRecord(id: session, user: person, generation: 1, rotatedAt: time, createdAt: time, expiresAt: time),
            SessionDetail(userAgent: "a", address: "b")), flow: .zero, ticket: ones, handles: [.zero])
    static let find = FindIdentities.withIdentity(identity)

    static var all: [Sample] {
        var state = SignOnState()
        (state.flows, state.flowsForgottenThrough, state.sessions) = ([flow], time, sessions)
        let linked = AccountIdentities(person, [LinkedIdentity(identity, linkedAt: time)])
        return [
            Sample("reserveManagedAccount", reserve), Sample("linkIdentity", link), Sample("unlinkIdentity", unlink),
            Sample("setManagedStanding", standing), Sample("acceptFlow", accept), Sample("startProviderSession", start),
            Sample("identities", find), Sample("providerSessions", ListProviderSessions(person)),
            Sample("identities", QueryAnswer.identities([linked])),
            Sample("providerSessions", QueryAnswer.providerSessions(sessions)),
            Sample("setProviderSessions", ShardEffect.setProviderSessions(person, sessions)),
            Sample("any", state), Sample("passwordLogin", WorkspaceOption.set(\.passwordLogin, .admins)),
        ]
    }
}
