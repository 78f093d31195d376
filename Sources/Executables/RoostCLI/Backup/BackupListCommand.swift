import ArgumentParser
import BackupArchive
import ClusterModel
import RoostNode
import Routing

struct BackupListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List an archive's clusters and the times that they can be restored to.",
        discussion: "A range is a series of restore points without a gap. Use 'roost backup verify' to check a point.")

    @OptionGroup var archive: ArchiveOptions
    @OptionGroup var trust: TrustOption
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        do {
            let source = try self.archive.resolve(caFile: self.trust.caFile)
            try source.becomeNodeUser()
            let archive = try source.open().archive
            let listing = try await ArchiveListing(self.readableClusters(in: archive))
            if listing.clusters.isEmpty { Roost.complain(try await ArchiveListing.explainEmpty(archive)) }
            let newest = listing.clusters.last?.ranges.last?.to
            if let warning = newest.flatMap({ PointAge.futureWarning(for: $0, now: .wallClock) }) {
                ProgressLine.warn(warning)
            }
            if self.json { print(listing.json) } else if !listing.clusters.isEmpty { print(listing.table) }
        } catch let error as ArchiveError {
            Roost.complain(error.description)
            throw ExitCode(1)
        }
    }

    /// Archives that were copied together can hold clusters with different keys. The key is wrong only if it fits none.
    private func readableClusters(in archive: Archive) async throws -> [ClusterArchive] {
        var readable: [ClusterArchive] = []
        var skipped: [(id: ClusterID, error: ArchiveError)] = []
        for cluster in try await archive.clusters() {
            do {
                try await cluster.checkKey()
                readable.append(cluster)
            } catch let error as ArchiveError {
                guard case .wrongKey = error else { throw error }
                skipped.append((cluster.id, error))
            }
        }
        if readable.isEmpty, let first = skipped.first { throw first.error }
        for (id, error) in skipped { Roost.complain("skipped cluster \(id): \(error)") }
        return readable
    }
}
