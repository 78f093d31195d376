import Foundation
import OutboundHTTP

extension ServeSettings {
    /// Parses the value of `--webhook-allow` or `--preview-allow`.
    static func allowedAddresses(_ text: String, _ name: SettingName) throws -> [AllowedAddress] {
        try text.split(separator: ",", omittingEmptySubsequences: false).map { item in
            let item = item.trimmingCharacters(in: .whitespaces)
            guard let address = AllowedAddress(item) else {
                throw UsageError("--\(name.rawValue): '\(item)' is not IP:PORT or IP/BITS:PORT")
            }
            return address
        }
    }
}
