import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import Identity
import Telemetry
import UseCases

/// The REST side of a node as a router that a listener serves.
///
/// - Parameters:
///   - requests: the budget of each user; give the sockets the same one and they share it.
///   - now: the wall clock, for tokens and limits.
package func buildRouter(
    service: any ChatService, authenticator: Authenticator, passwords: PasswordHasher,
    settings: RestSettings = RestSettings(), metrics: Metrics = .shared,
    requests: RateLimiter<UserID> = RateLimiter(.requests), now: @escaping @Sendable () -> Timestamp
) -> Router<RestContext> {
    let rest = RestService(
        chat: service, authenticator: authenticator, passwords: passwords, settings: settings, metrics: metrics,
        requests: requests, now: now)
    let router = Router(context: RestContext.self, options: .autoGenerateHeadEndpoints)
    let nodes: @Sendable () -> NodeOrigins = { NodeOrigins(service.directory.registry) }
    router.add(
        middleware: RestEnvelope(
            meter: RestMeter(metrics), nodes: nodes, proxies: settings.trustedProxies, accessLog: settings.accessLog))
    for route in rest.routes {
        router.on(RouterPath(route.path), method: route.method) { request, context in
            try await rest.respond(to: request, context, by: route)
        }
    }
    addObjects(rest, to: router)
    addSCIM(rest, to: router)
    addMCP(rest, to: router)
    addPage(settings.page, nodes: nodes, to: router)
    router.add(middleware: MethodRefusals(for: router))
    return router
}

extension RestService {
    /// All routes, and the one that tells of them. A path stands here exactly as clients see it, with `:name` for a
    /// part that varies.
    var routes: [RestRoute] {
        let routes = [
            self.openRoutes, self.doorRoutes, self.sessionRoutes, self.sessionListRoutes, self.passwordRoutes,
            self.secondFactorRoutes, self.passkeyRoutes, self.signOnRoutes, self.identityRoutes,
            self.inviteRoutes, self.mailRoutes,
            self.userRoutes, self.profileRoutes, self.ownSettingsRoutes, self.notificationRoutes, self.draftRoutes,
            self.scheduledRoutes, self.reminderRoutes, self.savedRoutes, self.presenceRoutes,
            PushRoutes(self.actions, settings: self.settings).routes,
            self.sidebarRoutes, self.userGroupRoutes, self.scimTokenRoutes,
            self.channelRoutes, self.memberRoutes, self.channelChangeRoutes, self.directRoutes, self.readRoutes,
            self.messageRoutes, self.messageChangeRoutes, self.reactionRoutes, self.pinRoutes, self.threadRoutes,
            self.followedThreadRoutes, self.flaggingRoutes, self.searchRoutes, self.linkRoutes, self.markdownRoutes,
            self.fileRoutes, self.fileListRoutes, self.fileUsageRoutes, self.mediaRoutes,
            self.hookRoutes, self.hookEntrance, self.outgoingHookRoutes, self.deliveryRoutes, self.appDeliveryRoutes,
            self.botRoutes,
            self.botCommandRoutes, self.interactionRoutes, self.socketModeRoutes, self.slackRoutes,
            self.appSettingsRoutes,
            self.accountRoutes, self.workspaceRoutes, self.auditRoutes, self.flagQueueRoutes, self.emojiRoutes,
            self.importRoutes,
            self.exportRoutes,
            self.clusterRoutes, BackupRoutes(backups: self.settings.backups).routes,
        ].flatMap(\.self)
        return routes + [self.contractRoute(beside: routes)]
    }

    func respond(to request: Request, _ context: RestContext, by route: RestRoute) async throws -> Response {
        let (actor, scopes) = try await self.caller(of: request, context, for: route)
        if let actor, self.chat.directory.lacksSecondFactor(actor), !route.traits.contains(.worksWithoutSecondFactor),
            try await self.chat.lacksSecondFactor(actor)
        {
            throw Problem(ProblemCode.secondFactorRequired)
        }
        guard route.access.allows(actor?.role) else {
            let roles = route.access.allows(.moderator) ? "moderators and administrators" : "administrators"
            throw Problem(.forbidden, detail: "Only \(roles) can do this.")
        }
        let call = try RestCall(request: request, context: context, actor: actor, mayRead: scopes.contains(.read))
        var answer: RestAnswer
        do {
            answer = try await self.carryOut(call, by: route)
        } catch let problem as Problem {
            throw route.operation.explain(problem)
        } catch let error as ServiceError {
            throw route.operation.explain(Problem(error))
        }
        if !call.mayRead, answer.status.kind == .successful, route.traits.contains(.respondsWithStoredData) {
            answer = .noContent
        }
        // Whoever asks for what may be past learns that it is: a client can show it so.
        if request.method == .get, call.consistency == .local { answer.headers[.consistency] = "local" }
        return answer.response
    }

    /// Who asks; nil on open routes.
    ///
    /// A node's copy of the directory may be a moment old. That is good enough for what people do with their own
    /// things, and not for power over others: there the directory itself is asked.
    private func caller(
        of request: Request, _ context: RestContext, for route: RestRoute
    ) async throws -> (Principal?, Scopes) {
        switch route.access {
        case .open: return (nil, [])
        case .bearer: return try await self.authenticate(request, context, for: route.operation)
        case .moderator, .admin:
            let (actor, scopes) = try await self.authenticate(request, context, for: route.operation)
            let account: AccountRecord
            do {
                account = try await self.account(actor.user)
            } catch ServiceError.unavailable where route.traits.contains(.worksWithoutDirectory) {
                return (actor, scopes)
            }
            guard account.deactivatedAt == nil else { throw AuthFailure.revoked.problem }
            return (Principal(user: actor.user, role: account.role, session: actor.session), scopes)
        }
    }

    private func authenticate(
        _ request: Request, _ context: RestContext, for operation: RouteOperation
    ) async throws -> (Principal, Scopes) {
        let header = request.headers[.authorization]
        switch await self.authenticator.authenticate(authorization: header) {
        case .failure(.invalid) where header.flatMap(Authenticator.bearerToken) == nil:
            throw Problem(.invalidToken, detail: "The Authorization header must have the form 'Bearer <access token>'.")
        case .failure(let failure):
            throw failure.problem
        case .success(let authenticated):
            context.caller?.identify(as: authenticated.actor.user)
            if !operation.traits.contains(.unlimitedForAdministrators) || authenticated.actor.role != .admin {
                try self.spend(authenticated.actor.user, context)
            }
            if let problem = Problem(of: authenticated.scopes, without: operation.access.scopes) { throw problem }
            return (authenticated.actor, authenticated.scopes)
        }
    }

    func spend(_ user: UserID, _ context: RestContext) throws(Problem) {
        guard self.settings.rateLimits else { return }
        let allowance = self.requests.take(user, at: self.now())
        context.allowance.set(allowance)
        guard allowance.isAllowed else {
            throw Problem(.rateLimited, retryAfterSeconds: Int(allowance.retryAfterSeconds))
        }
    }
}
