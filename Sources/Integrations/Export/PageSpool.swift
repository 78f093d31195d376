import Foundation

/// Keeps pages in a nameless file, so that they can be read again in bounded memory.
final class PageSpool {
    private let file: FileHandle
    private var sizes: [Int] = []

    init(beside path: String) throws {
        var template = Array((path + ".XXXXXX").utf8CString)
        let descriptor = mkstemp(&template)
        guard descriptor >= 0 else { throw ExportFailure("cannot write \(path): \(String(cString: strerror(errno)))") }
        unlink(template)
        self.file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
    }

    func add(_ page: Data) throws {
        try self.file.write(contentsOf: page)
        self.sizes.append(page.count)
    }

    /// Passes on the pages in their order, and forgets them.
    func drain(_ body: (Page) async throws -> Void) async throws {
        try self.file.seek(toOffset: 0)
        for size in self.sizes { try await body(try Page(try self.file.read(upToCount: size) ?? Data())) }
        self.sizes = []
        try self.file.truncate(atOffset: 0)
    }
}
