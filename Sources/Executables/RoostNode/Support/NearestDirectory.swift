import Foundation

/// A directory, or the nearest existing one above it, in which a node would create it.
package struct NearestDirectory {
    package let path: String
    /// Whether the directory itself exists.
    package let isExact: Bool

    package init(to wanted: String) {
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
    package var whyNotWritable: String? {
        // The trailing dot makes a file fail as "Not a directory".
        guard access(self.path + "/.", R_OK | W_OK | X_OK) != 0 else { return nil }
        return "Cannot write to \(self.path): \(String(cString: strerror(errno)))."
    }
}
