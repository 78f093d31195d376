import ChatMachine
import ChatModel
import ClusterModel
import JSON
import Logging
import UseCases

// A request that is refused may also deactivate a user or remove members. That part is applied anyway: the provider
// would repeat the same request for ever, and the person would keep their rights.

extension SCIMCall {
    /// Runs `update`. If Roost refuses the request, applies its losses and says so in the error.
    func keepingLosses(
        of body: JSONObject, isPatch: Bool, _ type: ResourceType, _ id: SCIMID, _ update: () async throws -> Int
    ) async throws -> Int {
        do {
            return try await update()
        } catch var error as SCIMError where error.kind != nil {
            let operations = isPatch ? PatchOperation.understood(in: body, for: type) : []
            guard let loss = try await self.loss(in: isPatch ? nil : body, operations, type, id) else { throw error }
            try await self.update(type, id, .patch([loss]))
            self.logger.warning(
                "A SCIM request was refused, but its loss of rights was applied",
                metadata: ["resource": "\(type.text(id))", "error": "\(error.detail)"])
            error.detail +=
                type.kind == .user ? " Only the deactivation was applied." : " Only the removals were applied."
            throw error
        }
    }

    /// - Parameter replacement: the body of a PUT.
    private func loss(
        in replacement: JSONObject?, _ operations: [PatchOperation], _ type: ResourceType, _ id: SCIMID
    ) async throws -> PatchOperation? {
        let name = type.kind == .user ? "active" : "members"
        guard let path = try FilterParser.path(name, for: type) else { return nil }
        let replaced = replacement?[anyCase: name].map { [PatchOperation(action: .replace, path: path, value: $0)] }
        let operations = (replaced ?? operations).filter { $0.path[0].attribute.name == name }
        // An operation that cannot be applied is skipped here. The response reports the first of them.
        if type.kind == .user {
            var document = JSONObject()
            for operation in operations { try? operation.apply(to: &document) }
            guard document[name] == .bool(false) else { return nil }
            return PatchOperation(action: .replace, path: path, value: .bool(false))
        }
        let old = Set(try await self.entry(type, id, withLinks: true).links.map(\.id))
        var members = old
        for operation in operations { try? self.apply(operation, to: &members, skippingStrangers: true) }
        let removed = old.subtracting(members).map(ResourceType.user.text)
        return removed.isEmpty ? nil : PatchOperation(action: .remove, path: path, value: .strings(removed))
    }
}
