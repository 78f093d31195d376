import ClusterModel
import Foundation
import Testing

@testable import Projections

@Suite struct InterruptedSwitchTests {
    @Test(arguments: ["-wal", "-shm"])
    func `a start finishes the switch to a salvaged file`(obstacle: String) throws {
        let folder: Folder = try Folder()
        let files: ShardFolder = ShardFolder(directory: folder.path)
        let path: String = files.projection(of: ShardID(7))
        let contents: [String: String] = [
            "0007.sqlite": "old", "0007.damaged": "older", "0007.salvaged": "new",
            obstacle == "-wal" ? "0007.sqlite-shm" : "0007.sqlite-wal": "of the old file",
        ]
        for (name, text) in contents { try Data(text.utf8).write(to: URL(fileURLWithPath: folder.path + "/" + name)) }
        // A folder cannot be unlinked, so the switch ends at that step.
        try FileManager.default.createDirectory(atPath: path + obstacle, withIntermediateDirectories: false)
        #expect(throws: ProjectionError.self) { try files.switchToSalvaged(ShardID(7)) }
        try FileManager.default.removeItem(atPath: path + obstacle)

        try files.sweep()
        #expect(try Data(contentsOf: URL(fileURLWithPath: path)) == Data("new".utf8))
        #expect(try FileWork.names(in: folder.path) == ["0007.damaged", "0007.sqlite"])
    }
}
