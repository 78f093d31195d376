import ArgumentParser
import Deployment
import Foundation
import RoostNode

struct DoctorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor", abstract: "Check a node's machine, peers and services, and say what to fix.",
        discussion: """
            Run it on the node's machine with the options of 'roost serve'. Without --data or --config it examines \
            the packaged service, if that is installed. The node may be running or stopped. The exit status is 1 if \
            a check fails, and 2 if the options are invalid.

            The checks:
            - options: Fails for an invalid setting, or a secret that others can read. Warns of an unknown variable, \
            or a line of the environment file that systemd ignores.
            \(Self.checks.map { "- \($0.name): \($0.about)" }.joined(separator: "\n"))
            """)

    private static let checks: [any DoctorCheck] = [
        NodeCheck(), ClusterCheck(), CrashCheck(), ClockCheck(), DataCheck(), DiskCheck(), DescriptorCheck(),
        KeyCheck(),
        CertificateCheck(),
        ProxyCheck(), ACMECheck(), MetricsCheck(), WorkspaceCheck(),
        PublicURLCheck(), PeerCheck(), MailCheck(), PushCheck(), ProviderCheck(), SCIMCheck(), ScannerCheck(),
        BucketCheck(),
        PreviewCheck(), RelayCheck(), BackupCheck(), ZipCheck(),
    ]
    private static let timeoutSeconds = 30

    @Option(help: ArgumentHelp("Read variables from this file, as systemd's EnvironmentFile does.", valueName: "file"))
    var envFile: String?
    @Option(
        help: ArgumentHelp(
            "Also write the checks, status, settings, metrics, last crash and last log lines to this file, for a bug report.",
            valueName: "file"))
    var bundle: String?
    @Flag(help: "Print JSON.")
    var json = false
    @OptionGroup(visibility: .hidden) var options: ServeOptions

    func run() async throws {
        Installation.current = ServiceEnvironment.installation(file: self.envFile, options: self.options)
        var report = DoctorReport()
        let bundle = try self.bundle.map { try SupportBundle(path: $0) }
        let settings: ServeSettings
        do {
            let origin = try ServiceEnvironment.adopt(file: self.envFile, options: self.options)
            settings = try ServeSettings.resolve(self.options)
            try settings.applyToOutgoingRequests()
            let warnings = (origin.warnings + settings.warnings).map {
                Finding.warning($0, advice: "Correct or remove the setting.")
            }
            let valid = Finding.ok("The options\(origin.file.map { " in \($0)" } ?? "") are valid.")
            report.add("options", warnings.isEmpty ? [valid] : warnings)
        } catch let error as UsageError {
            report.add("options", [.failure(error.description, advice: Self.advice(for: error))])
            print(self.json ? report.json : report.text)
            try await bundle?.write(report, of: nil, options: self.options)
            throw ExitCode(2)
        }
        let subject = await DoctorSubject(settings)
        let results = Self.checks.map { ($0.name, Self.start($0, on: subject)) }
        for (name, result) in results {
            let findings: [Finding] = await result.first { _ in true } ?? []
            report.add(name, name == ProxyCheck().name ? findings : findings.map { $0.advising(on: settings.proxy) })
        }
        print(self.json ? report.json : report.text)
        fflush(nil)
        try await bundle?.write(report, of: subject, options: self.options)
        // A check that timed out may still be running, so exit handlers must not tear anything down.
        _exit(report.count(.failure) == 0 ? 0 : 1)
    }

    private static func advice(for error: UsageError) -> String {
        let text = error.description
        guard text.contains("Permission denied"), !text.hasPrefix("--env-file"),
            let path = text.firstMatch(of: /[ '](\/[^\s:']+)/)?.1
        else { return "Correct this, then run the checks again." }
        return Finding.adviceToOwn(file: String(path))
    }

    /// A task group would wait for a check that cannot be cancelled, such as one on a hung disk.
    private static func start(_ check: any DoctorCheck, on subject: DoctorSubject) -> AsyncStream<[Finding]> {
        let (stream, results) = AsyncStream.makeStream(of: [Finding].self)
        Task {
            do {
                results.yield(try await check.run(subject))
            } catch {
                results.yield([.failure("The check failed: \(error)", advice: "Correct this, then run it again.")])
            }
        }
        Task {
            try await Task.sleep(for: .seconds(Self.timeoutSeconds))
            let advice = "Look for a hung disk, a slow name server or a firewall that drops packets."
            results.yield([.failure("No result within \(Self.timeoutSeconds) s.", advice: advice)])
        }
        return stream
    }
}
