import ClientProtocol
import HTTPTypes
import Hummingbird
import RouteKit

/// Answers a known path under another method with a 405 that names the path's methods.
///
/// Add it after all routes: it then sees only requests that match none.
struct MethodRefusals: RouterMiddleware {
    typealias Context = RestContext

    /// Has each path under GET. A route for each refused method would be thousands of routes.
    private let paths: RouterResponder<RestContext>

    init(for router: Router<RestContext>) {
        let paths = Router(context: RestContext.self)
        for routes in Dictionary(grouping: router.routes, by: \.path.description).values {
            var allowed = Set(routes.map(\.method))
            if allowed.contains(.get) { allowed.insert(.head) }
            let allow = allowed.map(\.rawValue).sorted().joined(separator: ", ")
            paths.get(routes[0].path) { _, context in
                var answer = RestAnswer.problem(Problem(.methodNotAllowed), requestID: context.requestID)
                answer.headers[.allow] = allow
                return answer.response
            }
        }
        self.paths = paths.buildResponder()
    }

    func handle(
        _ request: Request, context: RestContext, next: (Request, RestContext) async throws -> Response
    ) async throws -> Response {
        var head = request.head
        head.method = .get
        let refusal = try await self.paths.respond(to: Request(head: head, body: request.body), context: context)
        return refusal.status == .methodNotAllowed ? refusal : try await next(request, context)
    }
}
