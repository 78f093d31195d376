import ChatMachine
import ChatModel
import ClusterModel

/// Fixed values, so that these samples do not shift the generator for those after them.
enum SCIMSamples {
    static let id = SCIMID(high: 1, low: 2)
    static let digest = Digest(words: (0, 0, 0, 0))
    static let actor = Principal(user: Self.id.user, role: .admin, session: SessionID(high: 1, low: 2))
    static let roles = [SCIMGroupRole(key: "k", role: .admin)]

    static var resource: SCIMResource {
        var resource = SCIMResource(id: Self.id, createdAt: Timestamp(milliseconds: 5))
        resource.version = 3
        resource.name = "K"
        resource.key = "k"
        resource.externalID = "e"
        resource.handle = "h"
        resource.title = "t"
        resource.attributes = Array("{}".utf8)
        return resource
    }

    static let setToken = SetSCIMToken(Self.digest, provider: "p", by: Self.actor)
    static let putUser = PutSCIMUser(Self.resource, isActive: nil, token: Self.digest)
    static let putGroup = PutSCIMGroup(
        Self.id, Self.resource, added: [Self.id], removed: [], roles: Self.roles, token: Self.digest)
    static let deleteUser = DeleteSCIMUser(Self.id, token: Self.digest)
    static let deleteGroup = DeleteSCIMGroup(Self.id, roles: Self.roles, token: Self.digest)
    static let find = FindSCIMResources(.user, key: "k")

    static var all: [Sample] {
        let token = SCIMToken(
            digest: Self.digest, provider: "p", createdBy: Self.id.user, createdAt: Timestamp(milliseconds: 5))
        let entry = SCIMPage.Entry(resource: Self.resource, isDeactivated: true, links: [.init(id: Self.id, name: "g")])
        return [
            Sample("setSCIMToken", Self.setToken), Sample("putSCIMUser", Self.putUser),
            Sample("putSCIMGroup", Self.putGroup), Sample("deleteSCIMUser", Self.deleteUser),
            Sample("deleteSCIMGroup", Self.deleteGroup), Sample("scimToken", GetSCIMToken()),
            Sample("scimResources", Self.find), Sample("scimToken", QueryAnswer.scimToken(token)),
            Sample("scimPage", QueryAnswer.scimPage(SCIMPage(total: 1, entries: [entry]))),
        ]
    }
}
