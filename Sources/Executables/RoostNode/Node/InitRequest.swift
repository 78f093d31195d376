import Foundation
import Founding
import Membership

/// `roost node init`, as the waiting node sees it: a file in its data directory, which only who may write there
/// can make. It holds the hash of the seed list that the operator means.
package struct InitRequest: Sendable {
    let path: String

    package init(dataDirectory: String) { self.path = dataDirectory + "/init" }

    package func write(_ hash: SeedListHash) throws {
        try DurableFile.replace(self.path, with: Array("\(hash)\n".utf8))
    }

    private var newWorkspacePath: String { self.path + ".new-workspace" }

    package func writeNewWorkspace() throws { try DurableFile.replace(self.newWorkspacePath, with: []) }

    /// Whether the operator is asking for an empty workspace, whatever the archive holds.
    var wantsNewWorkspace: Bool { access(self.newWorkspacePath, F_OK) == 0 }

    package func withdraw() {
        unlink(self.path)
        self.withdrawNewWorkspace()
    }

    func withdrawNewWorkspace() { unlink(self.newWorkspacePath) }

    /// What was asked for since the last look, once.
    func take() -> SeedListHash? {
        guard let data = FileManager.default.contents(atPath: self.path) else { return nil }
        unlink(self.path)
        return SeedListHash(
            String(decoding: data.prefix(64), as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines))
    }
}
