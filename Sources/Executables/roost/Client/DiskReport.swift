/// The disk's part of a node's `usage` in `GET /v1/cluster`.
struct DiskReport: Codable, Sendable {
    let bytes: UInt64
    let freeBytes: UInt64
    /// Both are absent before data version 5.
    let state: String?
    let reserve: String?

    enum CodingKeys: String, CodingKey {
        case bytes = "disk_bytes"
        case freeBytes = "disk_free_bytes"
        case state = "disk_state"
        case reserve = "disk_reserve"
    }

    /// A node notices a full disk only when a write fails, but its log cannot grow with less than this.
    private static let segmentBytes: UInt64 = 64 << 20

    private var condition: String {
        if let state, state != "ok" { return state }
        return self.freeBytes < Self.segmentBytes ? "low" : self.state ?? "?"
    }

    var summary: String { "\(self.condition), \(FileSize(self.freeBytes)) of \(FileSize(self.bytes)) free" }

    func warnings(node: String) -> [String] {
        let remedy =
            self.reserve == "held" ? "run 'roost node release-reserve' on its machine" : "free space on its volume"
        let warning: String? =
            switch self.condition {
            case "full": "the disk of \(node) is full; \(remedy)"
            case "low": "the disk of \(node) is almost full"
            case "slow": "the disk of \(node) is slow"
            default: nil
            }
        let released = self.reserve == "released" ? "\(node) has no disk reserve until it has more free space" : nil
        return [warning, released].compactMap { $0 }
    }
}
