import Glibc

/// A system call that failed.
package struct SystemError: Error, Equatable, CustomStringConvertible {
    package let operation: String
    package let code: Int32

    package init(_ operation: String, code: Int32 = errno) {
        self.operation = operation
        self.code = code
    }

    package var reason: String { String(cString: strerror(self.code)) }
    package var description: String { "\(self.operation): \(self.reason)" }
}

/// Blocking file calls. Reads and writes continue after a short transfer or a signal.
///
/// swift-system has no fsync and no read that fills a buffer, and its errors are untyped.
package enum FileIO {
    /// Reads `count` bytes, or fewer if the file ends first.
    ///
    /// - Parameter offset: nil for the descriptor's own position.
    package static func read(_ count: Int, from file: Int32, at offset: Int? = nil) throws(SystemError) -> [UInt8] {
        var failure: SystemError?
        let bytes = [UInt8](unsafeUninitializedCapacity: count) { buffer, done in
            while done < count {
                let (start, left) = (buffer.baseAddress! + done, count - done)
                let result =
                    if let offset { pread(file, start, left, offset + done) } else { Glibc.read(file, start, left) }
                if result < 0, errno == EINTR { continue }
                if result < 0 { failure = SystemError("read") }
                guard result > 0 else { break }
                done += result
            }
        }
        if let failure { throw failure }
        return bytes
    }

    /// Writes all of `bytes`.
    ///
    /// - Parameter offset: nil for the descriptor's own position.
    package static func write(_ bytes: [UInt8], to file: Int32, at offset: Int? = nil) throws(SystemError) {
        try bytes.withUnsafeBytes { bytes in
            Result { () throws(SystemError) in try Self.write(bytes, to: file, at: offset) }
        }.get()
    }

    package static func write(_ bytes: UnsafeRawBufferPointer, to file: Int32, at offset: Int? = nil)
        throws(SystemError)
    {
        var done = 0
        while done < bytes.count {
            let (start, left) = (bytes.baseAddress! + done, bytes.count - done)
            let result =
                if let offset { pwrite(file, start, left, offset + done) } else { Glibc.write(file, start, left) }
            if result < 0, errno == EINTR { continue }
            guard result > 0 else { throw SystemError("write", code: result < 0 ? errno : ENOSPC) }
            done += result
        }
    }

    /// Calls fsync once. Never retry a failure: Linux may have dropped the pages, and would then report success.
    package static func sync(_ file: Int32) throws(SystemError) {
        guard fsync(file) == 0 else { throw SystemError("fsync") }
    }

    /// Makes the creations, renames and removals in a directory durable.
    ///
    /// - Throws: the operation `open` or `fsync`.
    package static func syncDirectory(_ path: String) throws(SystemError) {
        let directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard directory >= 0 else { throw SystemError("open") }
        defer { close(directory) }
        try Self.sync(directory)
    }

    /// Makes a directory with mode 0700, durably, unless it exists.
    ///
    /// - Throws: the operation `mkdir`, `open` or `fsync`.
    package static func makeDirectory(_ path: String) throws(SystemError) {
        guard mkdir(path, 0o700) == 0 else {
            guard errno == EEXIST else { throw SystemError("mkdir") }
            return
        }
        do throws(SystemError) {
            try Self.syncDirectory(Self.parent(of: path))
        } catch {
            // The next call would take it for a durable one.
            rmdir(path)
            throw error
        }
    }

    /// The directory that contains `path`.
    package static func parent(of path: String) -> String {
        guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return "." }
        return slash == path.startIndex ? "/" : String(path[..<slash])
    }

    /// The names in a directory, in no order and without `.` and `..`.
    package static func names(in path: String) throws(SystemError) -> [String] {
        guard let directory = opendir(path) else { throw SystemError("opendir") }
        defer { closedir(directory) }
        var names: [String] = []
        while true {
            // Only errno tells a failure from the end.
            errno = 0
            guard let entry = readdir(directory) else { break }
            // An entry can be shorter than its type, so the name is read in place.
            let start = UnsafeRawPointer(entry) + MemoryLayout<dirent>.offset(of: \.d_name)!
            names.append(String(cString: start.assumingMemoryBound(to: CChar.self)))
        }
        guard errno == 0 else { throw SystemError("readdir") }
        return names.filter { $0 != "." && $0 != ".." }
    }
}
