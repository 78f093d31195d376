import ClusterModel

/// Where clamd listens: `HOST:PORT`, or the path of a socket.
package enum ScannerAddress: Hashable, Sendable, CustomStringConvertible {
    case host(PeerAddress)
    case path(String)

    package init?(_ text: String) {
        if text.hasPrefix("/") || text.hasPrefix("./") {
            self = .path(text)
        } else if let address = PeerAddress(text, allowingAnyPort: false) {
            self = .host(address)
        } else {
            return nil
        }
    }

    package var description: String {
        switch self {
        case .host(let address): "\(address)"
        case .path(let path): path
        }
    }
}
