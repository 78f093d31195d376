import ChatService
import Foundation
import NIOPosix
import RoostNode

/// The volume of the data directory: its kind, its free space, and the fsync that every message waits for.
struct DiskCheck: DoctorCheck {
    let name = "disk"
    let about = """
        Fails below 256 MiB of free space. Warns below 2 GiB or 5%, of a released reserve, of a median fsync above \
        20 ms or a single one of 1 s, and of tmpfs, overlay or a network file system.
        """

    private static let syncsMax = 50
    private static let measuringTime = Duration.seconds(2)
    private static let medianMax = Duration.milliseconds(20)
    /// A node gives up its leaderships when a write takes this long.
    private static let slowestMax = Duration.seconds(1)
    /// The write-ahead log alone can take 768 MiB.
    private static let freeBytes: (failure: UInt64, warning: UInt64) = (256 << 20, 2 << 30)

    func run(_ subject: DoctorSubject) async throws -> [Finding] {
        try await NIOThreadPool.singleton.runIfActive {
            let directory = NearestDirectory(to: subject.settings.dataDirectory)
            // `DataCheck` reports that.
            guard directory.whyNotWritable == nil else { return [] }
            let path = directory.path
            return try Self.space(at: path, hasData: subject.identity != nil) + [Self.syncTime(at: path)]
                + Self.fileSystem(at: path)
        }
    }

    private static func space(at path: String, hasData: Bool) throws -> [Finding] {
        let space = try DiskReserve(dataDirectory: path).measure()
        let isHeld = hasData && space.state == .held
        let message =
            "\(FileSize(space.free)) of \(FileSize(space.size)) are free."
            + (isHeld ? " The node holds \(FileSize(space.held)) more in reserve." : "")
        let advice =
            "Free space or enlarge the volume. Delete nothing inside the data directory."
            + (isHeld ? " If writes fail, run 'roost node release-reserve' and delete files in Roost." : "")
        let status: Finding.Status =
            if space.free < Self.freeBytes.failure {
                .failure
            } else if space.free < max(Self.freeBytes.warning, space.size / 20) { .warning } else { .ok }
        let finding = Finding(status: status, message: message, advice: status == .ok ? nil : advice)
        guard hasData, space.state == .released, space.free < space.freeToRefill else { return [finding] }
        return [
            finding,
            .warning(
                "The disk reserve is released until \(FileSize(space.freeToRefill)) are free.",
                advice: "See \"The disk reserve is released\" in the runbook."),
        ]
    }

    private static func syncTime(at path: String) -> Finding {
        func failure() -> Finding {
            let reason = String(cString: strerror(errno))
            return .failure("Cannot write to \(path): \(reason).", advice: "Check the free space, and read 'dmesg'.")
        }
        var template = Array("\(path)/\(DataDirectory.probePrefix)XXXXXX".utf8CString)
        let file = mkstemp(&template)
        guard file >= 0 else { return failure() }
        defer { close(file) }
        unlink(template)
        // Like the log, this overwrites allocated blocks. Only the first write allocates, and the median hides it.
        let block = [UInt8](repeating: 0x52, count: 4_096)
        let end = ContinuousClock.now + Self.measuringTime
        var times: [Duration] = []
        while times.count < 3 || (times.count < Self.syncsMax && .now < end) {
            let start = ContinuousClock.now
            guard pwrite(file, block, block.count, 0) == block.count, fdatasync(file) == 0 else { return failure() }
            times.append(.now - start)
        }
        times.sort()
        let (median, slowest) = (times[times.count / 2], times[times.count - 1])
        let message = String(
            format: "An fsync takes %.1f ms; the slowest of %ld took %.1f ms.", median / .milliseconds(1), times.count,
            slowest / .milliseconds(1))
        guard median > Self.medianMax || slowest >= Self.slowestMax else { return .ok(message) }
        return .warning(message, advice: "Every message waits for one. Use an SSD that no other busy service shares.")
    }

    private static func fileSystem(at path: String) -> [Finding] {
        // Without /proc the kind stays unknown, which is no fault of the node.
        guard let table = try? FileHandle(forReadingAtPath: "/proc/self/mounts")?.readToEnd() else { return [] }
        let mounts = String(decoding: table, as: UTF8.self).split(separator: "\n").map { $0.split(separator: " ") }
            .filter { $0.count > 2 }.map { (point: $0[1].replacing("\\040", with: " "), kind: String($0[2])) }
        // A later mount hides earlier ones at and below its place.
        let kind = mounts.last { $0.point == "/" || "\(path)/".hasPrefix("\($0.point)/") }?.kind ?? ""
        let risk: String
        switch kind {
        case "tmpfs", "ramfs": risk = "which is lost at a reboot"
        case "overlay": risk = "which is lost with its container"
        case "nfs", "nfs4", "cifs", "smb3", "9p": risk = "a network file system, which SQLite cannot use safely"
        default: return []
        }
        return [
            .warning("\(path) is on \(kind), \(risk).", advice: "Put the data directory on a disk or block volume.")
        ]
    }
}
