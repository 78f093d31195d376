import BackupArchive
import ClusterModel
import JSON

/// An archive's clusters and their restore points. The cluster with the newest point is last.
struct ArchiveListing {
    let clusters: [(id: ClusterID, ranges: [PointRange])]

    init(_ clusters: [ClusterArchive]) async throws {
        var listed: [(id: ClusterID, ranges: [PointRange])] = []
        for cluster in clusters { listed.append((cluster.id, try await cluster.ranges())) }
        self.clusters = listed.sorted { $0.ranges.last?.to ?? .zero < $1.ranges.last?.to ?? .zero }
    }

    /// Why an archive has no cluster to list.
    static func explainEmpty(_ archive: Archive) async throws -> String {
        try await archive.exists()
            ? "\(archive.store) holds no restore point yet"
            : "there is no archive at \(archive.store); --from must be the same folder or prefix as --backup-to. If its objects "
                + "were deleted from a bucket with versioning, see \"Get objects back\" in docs/admin/restore.md"
    }

    var json: String {
        let objects = self.clusters.map { id, ranges in
            let ranges = ranges.map { range -> String in
                let mark: String = range.isPartial ? #","partial":true"# : ""
                return #"{"from":"\#(CalendarTime(range.from).text)","to":"\#(CalendarTime(range.to).text)"\#(mark)}"#
            }
            return #"{"id":"\#(id)","ranges":[\#(ranges.joined(separator: ","))]}"#
        }
        return #"{"clusters":[\#(objects.joined(separator: ","))]}"#
    }

    var table: String {
        var lines = ["CLUSTER                           FROM                      TO                        POINTS"]
        for (id, ranges) in self.clusters {
            for range in ranges {
                let points: String = range.isPartial ? "\(range.count) partial" : "\(range.count)"
                lines.append("\(id)  \(CalendarTime(range.from).text)  \(CalendarTime(range.to).text)  \(points)")
            }
        }
        if self.clusters.count > 1, let newest = self.clusters.last {
            lines.append(
                "\nCluster \(newest.id) has the newest point. 'roost ctl status' shows the running cluster's id.")
        }
        return lines.joined(separator: "\n")
    }
}
