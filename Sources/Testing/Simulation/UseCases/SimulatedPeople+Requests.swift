import ChatModel
import ClientProtocol
import ClusterModel
import UseCases

// The two ways in which a route runs the request of somebody who is signed in.

extension SimulatedPeople {
    func operation(_ summary: String) -> Operation { Operation(word: self.nextWord(), summary: summary) }

    /// For a route that has no key, or passes it to its command.
    func request<Response: Sendable>(
        _ operation: Operation, by person: Person,
        _ body: @escaping @Sendable (SimulatedFrontEnd, Principal, _ isRetry: Bool) async throws -> Response,
        completion: @escaping (Response?) -> Void = { _ in }
    ) {
        let token: String = person.grant.accessToken
        self.perform(operation.signed(by: person)) { frontEnd, isRetry in
            let actor: Principal = try await frontEnd.authenticate(token)
            return try await frontEnd.actions.asOneRequest { try await body(frontEnd, actor, isRetry) }
        } completion: {
            completion($0)
        }
    }

    /// For a POST whose response is stored under its key.
    func keyedRequest(
        _ operation: Operation, by person: Person,
        _ body: @escaping @Sendable (ChatActions, Principal, _ isRetry: Bool) async throws -> Void,
        then next: @escaping () -> Void = {}
    ) {
        let (token, key): (String, String) = (person.grant.accessToken, operation.word)
        self.perform(operation.signed(by: person)) { frontEnd, _ in
            let actor: Principal = try await frontEnd.authenticate(token)
            try await frontEnd.respondOnce(key: key, by: actor) { try await body(frontEnd.actions, actor, $0) }
        } completion: {
            if $0 != nil { next() }
        }
    }
}

extension Operation {
    fileprivate func signed(by person: SimulatedPeople.Person) -> Operation {
        var operation: Operation = self
        operation.credentials = [Fact(.deactivated(person.id), false), Fact(.ended(person.grant.session), false)]
        return operation
    }
}
