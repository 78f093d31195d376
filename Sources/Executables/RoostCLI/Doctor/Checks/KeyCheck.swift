import Foundation
import PeerTransport
import RoostNode
import SystemPackage

/// The cluster key, and the modes of all key files. A key that others can read has already failed as an option.
struct KeyCheck: DoctorCheck {
    let name = "keys"
    let about = "Fails if a key file is missing or unreadable. Warns while a second cluster key is accepted."

    func run(_ subject: DoctorSubject) throws -> [Finding] {
        let settings = subject.settings
        let others = settings.rows.filter { name, path in
            let isKey = ["-key", "-key-file", "-credentials-file"].contains { name.hasSuffix($0) }
            return isKey && !path.isEmpty && path != settings.clusterKeyPath
        }
        return try [Self.clusterKey(subject)] + others.map { try Self.file($0.1, option: $0.0) }
    }

    private static func clusterKey(_ subject: DoctorSubject) throws -> Finding {
        let settings = subject.settings
        let path = settings.clusterKeyPath
        let keys: ClusterKeys
        do throws(ClusterKeyError) {
            keys = try ClusterKeys.load(path)
        } catch {
            if case .missing = error, settings.clusterKeyFile == nil, settings.seeds.isEmpty {
                return .ok("The cluster key will be generated at the next start.")
            }
            return .failure(
                "\(error)",
                advice: "Every node needs the same key in --cluster-key-file, readable by the node's user. "
                    + "For a new cluster, create it with 'roost key new'.")
        }
        let found =
            "The cluster key \(path) has mode \(try Self.mode(path)) and the fingerprint \(keys.presented.fingerprint)."
        guard let second = keys.second else { return .ok(found) }
        return .warning(
            "\(found) A second key, \(second.fingerprint), is accepted too.",
            advice: "Finish replacing the cluster key: until the old one is removed, its holder can join.")
    }

    private static func file(_ path: String, option: String) throws -> Finding {
        guard access(path, R_OK) == 0 else {
            return .failure(
                "--\(option): cannot read \(path): \(String(cString: strerror(errno))).",
                advice: Finding.adviceToOwn(file: path))
        }
        return .ok("--\(option) \(path) has mode \(try Self.mode(path)).")
    }

    private static func mode(_ path: String) throws -> String {
        String(try FilePath(path).stat().permissions.rawValue, radix: 8)
    }
}
