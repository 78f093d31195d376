import ChatService
import ClientProtocol
import Hummingbird
import RouteKit
import Telemetry

/// The routes of `--metrics-listen`: the metrics, and the same probes as on the client port.
package func buildMonitoringRouter(service: any ChatService, metrics: Metrics = .shared) -> Router<BasicRequestContext>
{
    let router = Router(options: .autoGenerateHeadEndpoints)
    router.get("/metrics") { _, _ in await RestAnswer.metrics(metrics).response }
    router.get("/health") { _, _ in RestAnswer.health.response }
    router.get("/ready") { _, _ -> Response in
        do throws(Problem) {
            return try NodeRoutes.readiness(of: service).response
        } catch {
            return RestAnswer.problem(error, requestID: RequestName.make()).response
        }
    }
    return router
}
