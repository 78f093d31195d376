import PeerTransport
import SystemPackage

/// Whether a file's mode is fit for a secret.
package enum FileSecrecy {
    /// Follows symbolic links. The file's group may read it.
    package static func isReadableByOthers(_ path: String) throws(Errno) -> Bool {
        try FilePath(path).stat().permissions.rawValue & ClusterKey.exposingModeBits != 0
    }
}
