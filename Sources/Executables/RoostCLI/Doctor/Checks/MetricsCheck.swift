import ClusterModel
import Membership
import RoostNode

/// Whether `--metrics-listen` belongs to the node, which keeps running if it cannot listen there.
struct MetricsCheck: DoctorCheck {
    let name = "metrics"
    let about = "Fails if another program has the port for metrics, or the running node does not listen there."

    func run(_ subject: DoctorSubject) async -> [Finding] {
        guard let address = subject.settings.metricsListen, address.port != 0 else { return [] }
        let advice = "Stop the program that uses the port, or change --metrics-listen. Then restart the node."
        switch await ReadyResponse.fetch(from: address) {
        case .success(let response):
            let isOtherNode = response.nodeID.map { $0 != subject.identity?.node.description } ?? false
            guard response.isFromRoost, !isOtherNode else {
                return [.failure("Another program responds at \(address).", advice: advice)]
            }
            return [.ok("Metrics are at \(response.origin)/metrics.")]
        case .failure(let failure) where failure.isRefused:
            // `NodeCheck` reports a node that is stopped or starting.
            guard subject.running?.nodeID != nil else { return [] }
            return [.failure("The node does not listen at \(address).", advice: "Restart it, and read its log.")]
        case .failure(let failure):
            return [.failure("No metrics at \(address): \(failure.reason).", advice: advice)]
        }
    }
}
