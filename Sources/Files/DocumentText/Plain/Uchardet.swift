import Glibc
import WebText

/// The encoding detector uchardet, loaded at run time.
package struct Uchardet {
    private typealias Create = @convention(c) () -> OpaquePointer?
    private typealias Feed = @convention(c) (OpaquePointer, UnsafeRawPointer, Int) -> CInt
    private typealias Call = @convention(c) (OpaquePointer) -> Void
    private typealias Name = @convention(c) (OpaquePointer) -> UnsafePointer<CChar>?

    private let create: Create
    private let feed: Feed
    private let finish, delete: Call
    private let name: Name

    /// nil if the library is not installed.
    package init?() {
        guard let library = SharedLibrary("libuchardet.so.0"), let create: Create = library["uchardet_new"],
            let feed: Feed = library["uchardet_handle_data"], let finish: Call = library["uchardet_data_end"],
            let delete: Call = library["uchardet_delete"], let name: Name = library["uchardet_get_charset"]
        else { return nil }
        (self.create, self.feed, self.finish, self.delete, self.name) = (create, feed, finish, delete, name)
    }

    func encoding(of bytes: [UInt8]) -> PageEncoding? {
        guard let detector = self.create() else { return nil }
        defer { self.delete(detector) }
        guard self.feed(detector, bytes, bytes.count) == 0 else { return nil }
        self.finish(detector)
        guard let name = self.name(detector).map({ String(cString: $0) }) else { return nil }
        // It names the ISO encoding wherever Windows' has the same letters.
        let windows = ["UHC": "euc-kr", "ISO-8859-15": "cp1252", "ISO-8859-8": "cp1255", "ISO-8859-13": "cp1257"]
        return PageEncoding(label: (windows[name] ?? name).utf8)
    }
}
