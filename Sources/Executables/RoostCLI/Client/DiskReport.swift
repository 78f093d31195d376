import RoostNode

/// A node's `disk` in `GET /v1/cluster`.
struct DiskReport: Codable, Sendable {
    let state: String
    /// Absent before data version 5.
    let reserve: String?
    let freeBytes: UInt64
    let totalBytes: UInt64

    enum CodingKeys: String, CodingKey {
        case state, reserve
        case freeBytes = "free_bytes"
        case totalBytes = "total_bytes"
    }

    var summary: String { "\(self.state), \(FileSize(self.freeBytes)) of \(FileSize(self.totalBytes)) free" }
}
