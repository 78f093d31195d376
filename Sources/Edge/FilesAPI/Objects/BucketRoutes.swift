import HTTPTypes
import Hummingbird
import ObjectProtocol
import RouteKit

extension ObjectRoutes {
    /// HeadBucket and CreateBucket. Clients such as rclone make sure of the bucket before an upload. It always exists.
    func bucketRoute(_ method: HTTPRequest.Method) -> ProtocolRoute {
        ProtocolRoute(method, "/s3/\(ObjectPath.bucket)") { request, context in
            do {
                let call = try await self.objectCall(request, context, isForBucket: true)
                guard request.method != .get, call.signed.query.allSatisfy({ $0.name.lowercased().hasPrefix("x-") })
                else { throw ObjectError(.notImplemented, "The bucket cannot be listed or configured.") }
                return Response(status: .ok)
            } catch {
                return ObjectAnswer.refusal(error, request, context)
            }
        }
    }
}
