import ClusterModel
import Foundation
import Membership
import RoostNode

/// One subject that `roost doctor` examines. To add one, write a file in `Checks` and list it in `DoctorCommand.checks`.
///
/// Checks run at the same time, next to a running node. They must change nothing and send nothing to users.
protocol DoctorCheck: Sendable {
    /// One lowercase word. Scripts may rely on it.
    var name: String { get }

    /// What fails and what warns, for the help and the manual.
    var about: String { get }

    /// - Returns: no findings if the subject is not configured.
    /// - Throws: anything, which is reported as a failure.
    func run(_ subject: DoctorSubject) async throws -> [Finding]
}

/// The node under examination.
struct DoctorSubject: Sendable {
    let settings: ServeSettings
    /// nil before the node's first start, or if the file is unreadable.
    let identity: NodeIdentity?
    /// The response to `/ready` at `--listen`, or at `--metrics-listen` if the node lacks a certificate.
    let response: Result<ReadyResponse, ReadyResponse.Failure>
    /// A node closes every connection to `--listen` until ACME has issued its certificate.
    let lacksCertificate: Bool
    /// The running node's status, which two checks share. Nil if no node runs, and its value is nil if none responds.
    let status: Task<ClusterReport?, any Error>?

    init(_ settings: ServeSettings) async {
        self.settings = settings
        // `DataCheck` reports an unreadable file.
        self.identity = try? IdentityFile(dataDirectory: settings.dataDirectory).load()
        var response = await ReadyResponse.fetch(from: settings.listen)
        var lacksCertificate = false
        if settings.acme != nil, case .failure(let failure) = response, !failure.isRefused {
            lacksCertificate = true
            if let metrics = settings.metricsListen { response = await ReadyResponse.fetch(from: metrics) }
        }
        self.response = response
        self.lacksCertificate = lacksCertificate
        let ready = try? response.get()
        let isOwn = [nil, self.identity?.node.description].contains(ready?.nodeID)
        let runs = self.identity != nil && (lacksCertificate || (ready?.isFromRoost == true && isOwn))
        self.status = runs ? Task { try await Self.status(in: settings.dataDirectory) } : nil
    }

    private static func status(in directory: String) async throws -> ClusterReport? {
        try await StatusRequest(dataDirectory: directory).ask(within: .seconds(10))
            .map { try JSONDecoder().decode(ClusterReport.self, from: $0) }
    }

    /// nil if nothing responds.
    var running: ReadyResponse? { try? self.response.get() }
}

struct Finding: Sendable {
    enum Status: String {
        case ok
        case warning
        case failure
    }

    let status: Status
    let message: String
    /// What to do; nil if all is well.
    let advice: String?

    static func ok(_ message: String) -> Finding { Finding(status: .ok, message: message, advice: nil) }

    /// The node works, but is slow or at risk.
    static func warning(_ message: String, advice: String) -> Finding {
        Finding(status: .warning, message: message, advice: advice)
    }

    /// The node or one of its features does not work.
    static func failure(_ message: String, advice: String) -> Finding {
        Finding(status: .failure, message: message, advice: advice)
    }

    static func adviceToOwn(file: String) -> String {
        "The node's user must be able to reach and read the file. Run: sudo chown \(ServiceEnvironment.userName): \(file)"
    }

    static func adviceToOwn(directory: String) -> String {
        "Run: sudo install -d -m 700 -o \(ServiceEnvironment.userName) \(directory)"
            + " (under systemd, also list it in ReadWritePaths=)"
    }
}
