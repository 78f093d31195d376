// The cluster key on disk: one line for each key, readable by its owner and at most its group.

import BlockingIO
import Glibc

/// Why a key file can not be used or written. Each says what the operator can do.
package enum ClusterKeyError: Error, Equatable, Sendable {
    /// There is no such file: copy it from another node or make one.
    case missing(path: String)
    /// Others may access it, or its group may do more than read it: `chmod 600`.
    case exposed(path: String, mode: UInt32)
    /// It has something else than `roost-key-v1:` lines, or too many.
    case malformed(path: String)
    /// Another key is in the way; it is never overwritten.
    case exists(path: String)
    /// The system refused an operation.
    case io(path: String, operation: String, errno: Int32)

    fileprivate init(_ error: SystemError, path: String) {
        self = .io(path: path, operation: error.operation, errno: error.code)
    }
}

extension ClusterKeyError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .missing(let path): "the cluster key file \(path) does not exist"
        case .exposed(let path, let mode):
            "the cluster key file \(path) has mode \(String(mode, radix: 8)); run: chmod 600 \(path)"
        case .malformed(let path): "the file \(path) does not contain a cluster key, or two on separate lines"
        case .exists(let path): "the file \(path) already exists; refusing to overwrite it"
        case .io(let path, let operation, let code):
            "\(operation) of the key file \(path) failed: \(String(cString: strerror(code)))"
        }
    }
}

extension ClusterKey {
    /// A key file is one or two short lines; more than this is something else.
    private static let fileBytesMax = 256

    /// Mode bits that no file with a secret may have. Group read is allowed, because Kubernetes and Debian's group
    /// `ssl-cert` give a service its keys that way.
    package static let exposingModeBits: UInt32 = 0o037

    /// Reads a file with exactly one key. Blocks on the disk.
    package static func load(_ path: String) throws(ClusterKeyError) -> ClusterKey {
        guard let key = ClusterKey(text: try Self.text(at: path)) else { throw .malformed(path: path) }
        return key
    }

    static func text(at path: String) throws(ClusterKeyError) -> String {
        let file = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else {
            throw errno == ENOENT ? .missing(path: path) : .io(path: path, operation: "open", errno: errno)
        }
        defer { close(file) }
        // Of the open file and not of the path, which might be exchanged in between.
        var status = stat()
        guard fstat(file, &status) == 0 else { throw .io(path: path, operation: "stat", errno: errno) }
        guard status.st_mode & Self.exposingModeBits == 0 else {
            throw .exposed(path: path, mode: status.st_mode & 0o777)
        }

        let bytes: [UInt8]
        do { bytes = try FileIO.read(Self.fileBytesMax + 1, from: file) } catch { throw .init(error, path: path) }
        guard bytes.count <= Self.fileBytesMax, let text = String(validating: bytes, as: UTF8.self)
        else { throw .malformed(path: path) }
        return text
    }

    /// Writes the key to `path`, mode 0600: beside it, fsynced, linked to its name, the folder fsynced.
    /// A file that is already there stays as it is. Blocks on the disk.
    package func save(_ path: String) throws(ClusterKeyError) {
        let beside = "\(path).new-\(getpid())"
        let file = open(beside, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw .io(path: path, operation: "open", errno: errno) }
        defer { unlink(beside) }
        do throws(SystemError) {
            try FileIO.write(Array((self.text + "\n").utf8), to: file)
            guard fchmod(file, 0o600) == 0 else { throw SystemError("chmod") }
            try FileIO.sync(file)
        } catch {
            close(file)
            throw .init(error, path: path)
        }
        guard close(file) == 0 else { throw .io(path: path, operation: "close", errno: errno) }
        // A hard link and not a rename: it fails when the name is taken, and a key is never replaced.
        guard link(beside, path) == 0 else {
            throw errno == EEXIST ? .exists(path: path) : .io(path: path, operation: "link", errno: errno)
        }
        do {
            try FileIO.syncDirectory(FileIO.parent(of: path))
        } catch {
            throw .io(path: path, operation: "\(error.operation) folder", errno: error.code)
        }
    }
}
