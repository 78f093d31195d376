import ArgumentParser
import RoostNode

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
