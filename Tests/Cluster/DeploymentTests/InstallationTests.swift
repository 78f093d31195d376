import Deployment
import Testing

struct InstallationTests {
    private func detect(
        _ environment: [String: String], files: [String] = [], config: String? = nil, isFirstProcess: Bool = false
    ) -> Installation {
        Installation.detect(
            environment: environment, configurationFile: config, isFirstProcess: isFirstProcess,
            exists: { files.contains($0) })
    }

    @Test func `only the unit's own process counts as the package`() {
        let unit: [String: String] = ["STATE_DIRECTORY": "/var/lib/roost:/var/lib/roost-machine", "ROOST_DATA": "d"]
        #expect(self.detect(unit, files: [Installation.packagedFile, "/.dockerenv"]) == .packaged)
        #expect(self.detect([:], files: [Installation.packagedFile]).kind == .arguments)
        #expect(self.detect(unit).kind == .environment)
    }

    @Test func `a container counts only if the node takes its settings from variables`() {
        let image: [String: String] = ["ROOST_DATA": "/var/lib/roost/data"]
        #expect(self.detect(image, files: ["/.dockerenv"]).kind == .container)
        #expect(self.detect(image, files: ["/run/.containerenv"]).kind == .container)
        #expect(self.detect(image, isFirstProcess: true).kind == .container)
        #expect(self.detect(["ROOST_DATA": "d", "KUBERNETES_SERVICE_HOST": "10.0.0.1"]).kind == .kubernetes)
        #expect(self.detect([:], files: ["/.dockerenv"]).kind == .arguments)
        #expect(self.detect(image, files: ["/.dockerenv"], config: "r.json") == Installation(.file, file: "r.json"))
    }

    @Test(arguments: [
        ("Set --backup-to on every node.", "Set ROOST_BACKUP_TO on every node."),
        ("Check --acme-directory, --ca-file.", "Check ROOST_ACME_DIRECTORY, ROOST_CA_FILE."),
        ("Check the --s3-* options.", "Check the ROOST_S3_* options."),
        ("Allow it with --webhook-allow [::1]:80.", "Allow it with ROOST_WEBHOOK_ALLOW=[::1]:80."),
        ("Set --proxy-resolves on.", "Set ROOST_PROXY_RESOLVES=on."),
        ("set --backup-keep-daily 7 --zone", "set ROOST_BACKUP_KEEP_DAILY=7 ROOST_ZONE"),
        ("Run 'roost node init --data d', or --seeds.", "Run 'sudo roost node init --data d', or ROOST_SEEDS."),
        ("ROOST_DATA (--data): xn--a.example --  ", "ROOST_DATA (--data): xn--a.example --  "),
    ])
    func `the package's advice names variables`(advice: String, fitted: String) {
        #expect(Installation.packaged.fitting(advice) == fitted)
        #expect(Installation(.arguments).fitting(advice) == advice)
    }

    @Test func `other installations get their own form, and other commands' options stay`() {
        #expect(Installation(.file).fitting("Set --proxy-resolves on.") == "Set \"proxy-resolves\": \"on\".")
        #expect(Installation(.container).fitting("Run 'roost ctl status'.") == "Run 'roost ctl status'.")
        #expect(Installation.packaged.fitting("--server, --proxy") { $0 == "proxy" } == "--server, ROOST_PROXY")
    }
}
