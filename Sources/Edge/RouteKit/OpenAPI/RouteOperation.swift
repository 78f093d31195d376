import ClientProtocol
import HTTPTypes

/// A line of the table of routes without what carries it out: all that the contract tells.
package struct RouteOperation: Sendable {
    package let method: HTTPRequest.Method
    /// As in the table, with `:name` for a part that varies.
    package let path: String
    package let access: RestRoute.Access
    package let keying: RestRoute.Keying
    package let traits: RestRoute.Traits
    package let doc: RouteDoc

    package init(
        _ method: HTTPRequest.Method, _ path: String, _ access: RestRoute.Access, keying: RestRoute.Keying? = nil,
        traits: RestRoute.Traits = [], doc: RouteDoc
    ) {
        self.method = method
        self.path = path
        self.access = access
        self.keying = keying ?? (method == .post && access != .open ? .byGateway : .ignored)
        self.traits = traits
        self.doc = doc
    }
}

extension RouteOperation {
    /// The path as the contract spells it, with `{name}` for a part that varies.
    package var template: String {
        self.path.split(separator: "/", omittingEmptySubsequences: false)
            .map { $0.hasPrefix(":") ? "{\($0.dropFirst())}" : String($0) }.joined(separator: "/")
    }

    /// Whether a node looks at `Idempotency-Key` here.
    var takesKey: Bool { self.keying == .byCommand || self.keying == .byGateway }

    /// Adds the route's detail to a problem that has none.
    package func explain(_ problem: Problem) -> Problem {
        var problem = self.doc.details.explain(problem)
        if problem.code == .unsupportedVersion, problem.detail == nil {
            problem.detail = "An administrator must upgrade all nodes and run `roost ctl upgrade finalize` first."
        }
        return problem
    }

    /// Everything that the route may refuse with, in the order of the table of codes.
    ///
    /// Beside what is its own (`RouteDoc.refusals`) that follows from its kind: what reads a body may find it too
    /// large, what asks for a token may find it wrong, what writes may find the disk full.
    package var refusals: [ProblemCode] {
        var codes = Set(self.doc.refusals)
        codes.formUnion([.malformed, .addressTooLong, .headersTooLarge, .internal])
        if self.access != .open {
            codes.formUnion([
                .unauthenticated, .invalidToken, .sessionEnded, .rateLimited, .notReady, .unavailable, .overloaded,
                .forbidden, .approvalRequired,
            ])
            if self.method != .get { codes.formUnion([.outcomeUnknown, .diskFull]) }
            if !self.traits.contains(.worksWithoutSecondFactor) { codes.insert(.secondFactorRequired) }
        }
        if self.doc.parameters.contains(where: { $0.place == .path }) { codes.insert(.notFound) }
        if self.doc.parameters.contains(where: \.mayBeWrong) { codes.insert(.invalid) }
        if self.doc.body != nil { codes.insert(.invalid) }
        if self.takesKey { codes.formUnion([.invalid, .idempotencyKeyReused]) }
        if self.doc.body != nil || self.keying == .byGateway {
            codes.formUnion([.timeout, .tooLarge, .unsupportedMediaType])
        }
        return ProblemCode.allCases.filter(codes.contains)
    }
}

extension RouteDoc.Parameter {
    /// Whether there are values that are a 422. What is wrong with a path is a 404.
    fileprivate var mayBeWrong: Bool { self.place == .query && self != .consistency }
}
