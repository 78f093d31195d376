import BlockingIO
import ClusterModel
import Glibc

/// An archive in a folder. An object is written under a temporary name, synced and renamed.
package struct FolderStore: ArchiveStore {
    private let root: String

    package init(path: String) { self.root = path }

    package var description: String { self.root }

    package func create() async throws {
        try await ArchiveThreads.run {
            try Self.makeFolders(self.root.split(separator: "/"), in: self.root.hasPrefix("/") ? "/" : ".")
        }
    }

    package func exists() async throws -> Bool {
        try await ArchiveThreads.run { access(self.root, F_OK) == 0 || errno != ENOENT }
    }

    package func put(_ bytes: [UInt8], at name: String) async throws {
        try await self.write(bytes, at: name, publish: Self.move)
    }

    package func putIfAbsent(_ bytes: [UInt8], at name: String) async throws {
        try await self.write(bytes, at: name) { temporary, path in
            defer { unlink(temporary) }
            // Unlike a rename, a link never replaces its target.
            if link(temporary, path) == 0 || errno == EEXIST { return }
            // A file system without links reserves the name with an empty file.
            let reserved = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
            if reserved < 0, errno == EEXIST { return }
            guard reserved >= 0 else { throw ArchiveFile.failure("create", path) }
            close(reserved)
            try Self.move(temporary, to: path)
        }
    }

    private static func move(_ temporary: String, to path: String) throws {
        guard rename(temporary, path) == 0 else { throw ArchiveFile.failure("rename", temporary) }
    }

    private func write(
        _ bytes: [UInt8], at name: String,
        publish: @escaping @Sendable (_ temporary: String, _ path: String) throws -> Void
    ) async throws {
        try await ArchiveThreads.run {
            let path = "\(self.root)/\(name)"
            let folders = name.split(separator: "/").dropLast()
            let folder = ([self.root[...]] + folders).joined(separator: "/")
            if access(folder, F_OK) != 0 {
                try self.requireRoot()
                try Self.makeFolders(folders, in: self.root)
            }
            // What a crash leaves under this name expires together with the objects next to it.
            let temporary = "\(path).\(Hexadecimal.text(.random(in: 0 ... .max))).part"
            do {
                try ArchiveFile(creating: temporary).finish(with: bytes)
                try publish(temporary, path)
            } catch {
                unlink(temporary)
                throw error
            }
            try ArchiveFile.syncFolder(folder)
        }
    }

    package func get(_ name: String) async throws -> [UInt8]? {
        try await ArchiveThreads.run {
            guard let file = try Self.file(at: "\(self.root)/\(name)") else {
                try self.requireRoot()
                return nil
            }
            guard let bytes = try file.read(bytesMax: Envelope.bytesMax) else {
                throw ArchiveError.damaged(object: name, reason: "it is larger than any object of an archive")
            }
            return bytes
        }
    }

    /// NFS remembers for up to a minute that a name is absent, unless its folder is opened.
    private static func file(at path: String) throws -> ArchiveFile? {
        if let file = try ArchiveFile(reading: path) { return file }
        guard let slash = path.lastIndex(of: "/"), let folder = opendir(String(path[...slash])) else { return nil }
        closedir(folder)
        return try ArchiveFile(reading: path)
    }

    package func remove(_ name: String) async throws {
        try await ArchiveThreads.run {
            let path = "\(self.root)/\(name)"
            guard unlink(path) == 0 || errno == ENOENT else { throw ArchiveFile.failure("remove", path) }
        }
    }

    package func list(_ prefix: String, after: String?) async throws -> (names: [String], isTruncated: Bool) {
        try await ArchiveThreads.run {
            let folder = prefix.lastIndex(of: "/").map { String(prefix[...$0]) } ?? ""
            let path = "\(self.root)/\(folder)"
            do throws(SystemError) {
                let names = try FileIO.names(in: path).filter { !$0.hasPrefix(".") }.map { folder + $0 }
                return (names.filter { $0.hasPrefix(prefix) && $0 > after ?? "" }.sorted(), false)
            } catch {
                guard error.code == ENOENT else { throw ArchiveFile.failure("list", path, code: error.code) }
                try self.requireRoot()
                return ([], false)
            }
        }
    }

    private func requireRoot() throws {
        guard access(self.root, F_OK) == 0 else { throw ArchiveFile.failure("open the archive", self.root) }
    }

    private static func makeFolders(_ folders: some Sequence<Substring>, in root: String) throws {
        var parent = root
        for folder in folders {
            let path = parent == "/" ? "/\(folder)" : "\(parent)/\(folder)"
            if access(path, F_OK) != 0 {
                guard mkdir(path, 0o700) == 0 || errno == EEXIST else { throw ArchiveFile.failure("create", path) }
                do {
                    try ArchiveFile.syncFolder(parent)
                } catch {
                    // The next attempt would take it for a durable folder.
                    rmdir(path)
                    throw error
                }
            }
            parent = path
        }
    }
}
