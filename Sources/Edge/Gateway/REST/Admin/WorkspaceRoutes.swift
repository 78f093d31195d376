import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird

// What administrators set for all.

extension RestService {
    var workspaceRoutes: [RestRoute] {
        [
            RestRoute(.get, "/v1/admin/settings", .admin, doc: .getWorkspaceSettings) { call in
                let settings = try await self.answer(GetWorkspace(), call.consistency)
                return .json { $0.workspace(settings) }
            },
            RestRoute(.put, "/v1/admin/settings", .admin, doc: .changeWorkspaceSettings) { call in
                let request = try WorkspaceRequest(try await call.object())
                let command = UpdateWorkspace(request.patch, by: try call.actor)
                let settings = try await self.performRepeatedly(command)
                return .json { $0.workspace(settings) }
            },
        ]
    }
}
