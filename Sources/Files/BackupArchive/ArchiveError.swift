import ClusterModel
import JSON

/// Why an archive cannot be read or written. The descriptions are for operators.
package enum ArchiveError: Error, Sendable, Hashable, CustomStringConvertible {
    /// The folder or bucket failed. A later attempt may succeed.
    case unavailable(String)
    case keyFile(String)
    /// Both are fingerprints.
    case wrongKey(archive: String, given: String)
    /// A writer found another cluster in the archive that its key cannot read.
    case foreignKey(ClusterID, archive: String, given: String)
    case missing(object: String)
    case damaged(object: String, reason: String)
    case newerFormat(object: String, version: UInt8)
    case noBackup(location: String)
    case severalClusters([ClusterID])
    case unknownCluster(ClusterID, known: [ClusterID])
    case beforeFirstPoint(Timestamp, first: Timestamp)
    /// The writer was given data that would make an invalid archive. Nothing refers to it.
    case invalidInput(String)
    /// Another process writes this cluster's part of the archive. Only writers throw it.
    case otherWriter(location: String)

    /// Whether one object is bad, so that another point may still be good.
    package var isDamage: Bool { self.damagedObject != nil }

    var damagedObject: String? {
        switch self {
        case .missing(let object), .damaged(let object, _): object
        default: nil
        }
    }

    package var description: String {
        switch self {
        case .unavailable(let reason), .keyFile(let reason), .invalidInput(let reason): reason
        case .wrongKey(let archive, let given):
            "wrong key: the archive was written with the key \(archive), but the key file holds \(given)"
        case .foreignKey(let id, let archive, let given):
            "wrong key: the archive holds cluster \(id) under the key \(archive), but the key file holds \(given); "
                + "use the archive's key, or give --backup-to a new place"
        case .missing(let object): "the object \(object) is missing from the archive"
        case .damaged(let object, let reason): "the object \(object) is damaged: \(reason)"
        case .newerFormat(let object, let version):
            "the object \(object) has format \(version), which needs a newer version of Roost"
        case .otherWriter(let location): "another copy of this cluster is writing to the archive \(location)"
        case .noBackup(let location): "\(location) holds no restore point"
        case .severalClusters(let ids):
            "the archive holds several clusters; choose one with --cluster: \(Self.list(ids))"
        case .unknownCluster(let id, let known):
            "the archive holds no restore point of cluster \(id)"
                + (known.isEmpty ? "" : "; it has \(Self.list(known))")
        case .beforeFirstPoint(let time, let first):
            "there is no restore point at or before \(CalendarTime(time).text); the first is \(CalendarTime(first).text)"
        }
    }

    private static func list(_ ids: [ClusterID]) -> String { ids.map(\.description).joined(separator: ", ") }
}
