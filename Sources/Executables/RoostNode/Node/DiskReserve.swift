import ChatService
import FileChunks
import Foundation
import SystemPackage

/// `reserve` in the data directory: allocated space without content. Its size is its only state, so it can be released
/// on a disk that takes no write, and while the node is stopped.
package struct DiskReserve: Sendable {
    /// The volume at one moment, and what follows from it for the reserve.
    package struct Space {
        package let size: UInt64
        /// Without the reserve.
        package let free: UInt64
        /// What the file occupies.
        package let held: UInt64

        /// Room for one segment of the log and for SQLite's writes. A tiny volume cannot spare that much.
        var working: UInt64 { min(96 << 20, self.size / 5) }
        /// After a crash, the log may need two segments before it takes writes: a new one and a spare.
        var target: UInt64 { min(max(self.size / 20, 160 << 20), self.size / 5, 512 << 20) & ~0xF_FFFF }
        var missing: UInt64 { self.target - min(self.held, self.target) }
        /// Refilling must not make the disk full again.
        package var freeToRefill: UInt64 { self.missing + self.working }

        /// Roost's own data fills a disk slowly, so a node with plenty of room needs no reserve yet.
        var isNeeded: Bool { self.free + self.held < (self.held > 0 ? 8 << 30 : 4 << 30) }

        package var state: DiskStatus.Reserve {
            if self.held > DiskReserve.startupBytes { .held } else if self.isNeeded { .released } else { .unneeded }
        }

        /// True from a little before uploads are refused, which they are at 5% or 1 GiB, until the reserve is back.
        var isShort: Bool {
            self.state == .released || self.free < FileChunks.bytesLeftFree(of: self.size) + self.working
        }

        /// Released space is for deleting data, so uploads do not get it.
        var refusesUploads: Bool { self.state == .released && self.free <= self.missing }

        var hasRoomForChunks: Bool { !self.refusesUploads && self.free > FileChunks.bytesLeftFree(of: self.size) }
    }

    /// A release keeps this much, so that the node still starts if the disk fills up again.
    static let startupBytes: UInt64 = 8 << 20

    private let dataDirectory: String
    var path: String { self.dataDirectory + "/reserve" }

    package init(dataDirectory: String) { self.dataDirectory = dataDirectory }

    package func measure() throws(NodeFailure) -> Space {
        var volume = statvfs()
        guard statvfs(self.dataDirectory, &volume) == 0 else { throw self.failure("measure", errno) }
        var held: Int64 = 0
        do throws(Errno) {
            let file = try FilePath(self.path).stat()
            held = min(file.size, file.sizeAllocated)
        } catch {
            guard error == .noSuchFileOrDirectory else { throw self.failure("measure", error.rawValue) }
        }
        return Space(
            size: UInt64(volume.f_blocks) &* UInt64(volume.f_frsize),
            free: UInt64(volume.f_bavail) &* UInt64(volume.f_frsize), held: UInt64(held))
    }

    /// Allocates blocks without writing them, which takes no time.
    func fill(to bytes: UInt64) throws(NodeFailure) {
        let before = try self.measure().held
        let file = open(self.path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw self.failure("create", errno) }
        defer { close(file) }
        let code = posix_fallocate(file, 0, off_t(bytes))
        // A file system that compresses or copies on write may report success and set nothing aside.
        if code == 0, try self.measure().held >= bytes { return }
        try self.shrink(to: before)
        throw self.failure("allocate", code == 0 ? EOPNOTSUPP : code)
    }

    /// - Returns: the bytes that were released.
    @discardableResult
    package func release() throws(NodeFailure) -> UInt64 {
        let held = try self.measure().held
        guard held > Self.startupBytes else { return 0 }
        try self.shrink(to: Self.startupBytes)
        return held - Self.startupBytes
    }

    /// Releases only what a start needs: the identity, and SQLite's index and log files for each shard.
    ///
    /// - Returns: the bytes that were released.
    func makeRoomToStart(shardCount: Int) throws(NodeFailure) -> UInt64 {
        let needed = (2 << 20) + UInt64(shardCount) * (64 << 10)
        let space = try self.measure()
        let bytes = min(needed - min(space.free, needed), space.held)
        if bytes > 0 { try self.shrink(to: space.held - bytes) }
        return bytes
    }

    func shrink(to bytes: UInt64) throws(NodeFailure) {
        guard (bytes == 0 ? unlink(self.path) : truncate(self.path, off_t(bytes))) == 0 else {
            throw self.failure("release", errno)
        }
    }

    private func failure(_ action: String, _ code: Int32) -> NodeFailure {
        NodeFailure("cannot \(action) the disk reserve \(self.path): \(String(cString: strerror(code)))")
    }
}
