import HTTPTypes
import Hummingbird
import ObjectProtocol

/// HeadBucket and CreateBucket. Clients such as rclone make sure of the bucket before an upload. It always exists.
func addBucket(_ rest: RestService, to router: Router<RestContext>) {
    for method in [HTTPRequest.Method.get, .put] {
        router.on(RouterPath("/s3/\(FileAddresses.bucket)"), method: method) { request, context in
            do {
                let call = try await rest.objectCall(request, context, isForBucket: true)
                guard request.method != .get, call.signed.query.allSatisfy({ $0.name.lowercased().hasPrefix("x-") })
                else { throw ObjectError(.notImplemented, "The bucket cannot be listed or configured.") }
                return Response(status: .ok)
            } catch {
                return ObjectAnswer.refusal(error, request, context)
            }
        }
    }
}
