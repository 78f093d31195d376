import ArgumentParser
import CBuildInfo
import ClusterModel

/// The version of this program. Raise it with each release.
enum RoostVersion {
    static let text = "0.3.0"

    /// nil if the program was built outside a git checkout, or without `scripts/build`.
    static var commit: String? {
        let commit = String(cString: roost_build_commit())
        return commit.isEmpty ? nil : commit
    }

    static let dataVersions = (FeatureRange.current.lowest.rawValue, FeatureRange.current.highest.rawValue)

    /// One line whose second word is the version, as in earlier releases.
    static var line: String {
        let commit = Self.commit ?? "unknown: not built from a git checkout with scripts/build"
        return "roost \(Self.text) (commit \(commit); data versions \(Self.dataVersions.0)-\(Self.dataVersions.1))"
    }
}

/// `roost version`.
struct VersionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "version", abstract: "Print the version, the commit and the supported data versions.")

    @Flag(help: "Print JSON.")
    var json = false

    func run() {
        guard self.json else { return print(RoostVersion.line) }
        let commit = RoostVersion.commit.map { "\"\($0)\"" } ?? "null"
        let (lowest, highest) = RoostVersion.dataVersions
        print(
            #"{"name":"roost","version":"\#(RoostVersion.text)","commit":\#(commit),"#
                + #""data_versions":{"lowest":\#(lowest),"highest":\#(highest)}}"#)
    }
}
