import CBuildInfo
import RoostCLI

@main
enum EntryPoint {
    @MainActor
    static func main() async { await RoostCommand.main(commit: String(cString: roost_build_commit())) }
}
