import ChatModel
import HTTPTypes
import Testing

@testable import Gateway
@testable import RouteKit

@Suite struct RouteTableTests {
    @Test(
        arguments: [
            (RestRoute.Access.open, [nil, .guest, .member, .moderator, .admin]),
            (.bearer(.write), [.guest, .member, .moderator, .admin]),
            (.moderator(.write), [.moderator, .admin]),
            (.admin(.write), [.admin]),
        ] as [(RestRoute.Access, [Role?])])
    func `each route lets in the roles that it is for`(access: RestRoute.Access, allowed: [Role?]) {
        for role in [nil, .guest, .member, .moderator, .admin] as [Role?] {
            #expect(access.allows(role) == allowed.contains(role))
        }
    }

    @Test func `the gateway keeps the answers to what signed-in people post, unless a route says otherwise`() {
        func keying(_ route: RestRoute) -> RestRoute.Keying { route.keying }
        #expect(keying(RestRoute(.post, "/x", .bearer(.write), doc: .getHealth) { _ in .noContent }) == .byGateway)
        #expect(keying(RestRoute(.post, "/x", .admin(.write), doc: .getHealth) { _ in .noContent }) == .byGateway)
        #expect(
            keying(RestRoute(.post, "/x", .bearer(.write), keying: .byCommand, doc: .getHealth) { _ in .noContent })
                == .byCommand)
        #expect(keying(RestRoute(.post, "/x", .open, doc: .getHealth) { _ in .noContent }) == .ignored)
        #expect(keying(RestRoute(.put, "/x", .bearer(.write), doc: .getHealth) { _ in .noContent }) == .ignored)
    }

    @Test func `only sign-up and a signed-in POST outside sign-in take a key, and no bot has a moderator's rights`() {
        for route in RestNode().routes where route.path != "/auth/register" {
            if route.path.hasPrefix("/auth/") { #expect(!route.operation.takesKey, "\(route.path)") }
            if route.operation.takesKey { #expect(route.method == .post && route.access != .open, "\(route.path)") }
            if !route.access.allows(.member) { #expect(route.access.scopes == .account, "\(route.path)") }
        }
    }

    @Test func `no method of a path stands twice in the table`() {
        let routes = RestNode().routes.map { "\($0.method) \($0.path)" }
        #expect(routes.count == Set(routes).count)
        #expect(routes.contains("POST /v1/messages"))
    }
}
