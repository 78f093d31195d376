import ChatMachine
import ChatModel
import ClusterModel

enum AccountToolSamples {
    private static let ones: UInt64 = 0x0101_0101_0101_0101
    private static let person = UserID(high: 2 * ones, low: 2 * ones)
    private static let actor = Principal(user: person, role: .admin, session: SessionID(high: 3 * ones, low: 3 * ones))

    static let assign = AssignIdentity(IdentityKey(provider: "p", subject: [0xFF]), to: person, by: actor)
    static let remove = RemoveIdentity("p", from: person, by: nil)
    static let rename = ChangeUsername(of: person, to: "a", by: actor)
    static let start = StartLimitedSession(SignOnSamples.start, deadline: Timestamp(milliseconds: 6))

    static var all: [Sample] {
        [
            Sample("assignIdentity", assign), Sample("removeIdentity", remove), Sample("changeUsername", rename),
            Sample("startLimitedSession", start), Sample("setUsername", ShardEffect.setUsername(person, "a")),
            Sample("sessionLimitsChanged", ShardEffect.sessionLimitsChanged(.initial)),
            Sample("defaultRole", WorkspaceOption.set(\.defaultRole, .member)),
            Sample("sessionMaxAge", WorkspaceOption.set(\.sessionLimits.maxAgeSeconds, 300)),
            Sample("providerSessionMaxAge", WorkspaceOption.set(\.sessionLimits.providerMaxAgeSeconds, nil)),
        ]
    }
}
