import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import HTTPTypes
import Hummingbird
import UseCases

extension RestService {
    var fileUsageRoutes: [RestRoute] {
        [
            RestRoute(.get, "/v1/files/usage", .bearer(.read), doc: .getFileUsage) { call in
                let actor = try call.actor
                let own = try await self.files.fileBytes(of: actor.user)
                let all = actor.role == .admin ? try await self.files.fileBytes(of: nil) : nil
                return .json { writer in
                    writer.beginObject()
                    Self.write(own, of: self.settings.fileQuota, to: &writer)
                    writer.key("workspace")
                    if let all {
                        writer.beginObject()
                        Self.write(all, of: self.settings.workspaceFileQuota, to: &writer)
                        writer.endObject()
                    } else {
                        writer.null()
                    }
                    writer.endObject()
                }
            }
        ]
    }

    private static func write(_ used: UInt64, of quota: UInt64?, to writer: inout JSONWriter) {
        writer.field("used", used)
        if let quota { writer.field("quota", quota) } else { writer.nullField("quota") }
    }
}
