import Foundation

/// A directory, or the nearest existing one above it, in which a node would create it.
struct NearestDirectory {
    let path: String
    /// Whether the directory itself exists.
    let isExact: Bool

    init(to wanted: String) {
        var url = URL(fileURLWithPath: wanted).standardizedFileURL
        var isExact = true
        while access(url.path, F_OK) != 0, errno == ENOENT, url.path != "/" {
            url.deleteLastPathComponent()
            isExact = false
        }
        self.path = url.resolvingSymlinksInPath().path
        self.isExact = isExact
    }

    /// nil if this process can create files there.
    var whyNotWritable: String? {
        // The trailing dot makes a file fail as "Not a directory".
        guard access(self.path + "/.", R_OK | W_OK | X_OK) != 0 else { return nil }
        return "Cannot write to \(self.path): \(String(cString: strerror(errno)))."
    }
}
