import ClientProtocol
import Descriptors
import Foundation
import JSON
import Membership
import RoostNode

/// Each connection takes a file descriptor.
struct DescriptorCheck: DoctorCheck {
    let name = "limits"
    let about = """
        Fails if no file descriptors are left for clients. Warns if they suffice for fewer than 2,000 connections.
        """

    private static let perShard = 6
    private static let others = 48
    private static let connectionsWanted = 2_000

    func run(_ subject: DoctorSubject) throws -> [Finding] {
        let count: DescriptorCount
        let whose: String
        let reported = subject.running?.body["descriptors"]?.asObject
        if let open = reported?["open"]?.asInteger, let limit = reported?["limit"]?.asInteger, open >= 0, limit >= 0 {
            count = DescriptorCount(open: Int(open), limit: Int(limit))
            whose = "The node's"
        } else {
            var limits = rlimit()
            guard getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limits) == 0 else {
                throw NodeFailure("getrlimit: \(String(cString: strerror(errno)))")
            }
            // A node raises its soft limit to the hard one.
            let shards = subject.identity?.shardCount ?? subject.settings.shardCount
            count = DescriptorCount(open: shards * Self.perShard + Self.others, limit: Int(clamping: limits.rlim_max))
            whose = "This shell's"
        }
        let room = max(0, count.free - DescriptorRule.reserve(limit: count.limit))
        let message = "\(whose) limit of \(count.limit) open files leaves room for \(room) connections."
        guard room < Self.connectionsWanted else { return [.ok(message)] }
        let advice = "Raise the hard limit: LimitNOFILE= in the systemd unit, or the container's nofile ulimit."
        return [Finding(status: room == 0 ? .failure : .warning, message: message, advice: advice)]
    }
}
