import ClusterModel
import PeerTransport

/// Why a data directory must not run as its node. The process exits with status 2.
enum IdentityRefusal: Error, Equatable, CustomStringConvertible {
    /// The cluster has seen a later state of this node.
    case outdated
    case removed
    /// This directory was copied from the process that still runs at that address.
    case copy(of: PeerAddress)
    /// Another process has this node's id, and either of the two may be the copy.
    case twin(at: PeerAddress?)

    /// - Returns: nil unless `hello` is from another process with the id of this node.
    init?(twin hello: PeerHello, at address: PeerAddress, of history: RunHistory) {
        guard case .member(_, history.node, let boot) = hello.standing, hello.nonce != history.current.nonce else {
            return nil
        }
        self = history.includes(boot: boot, nonce: hello.nonce) ? .copy(of: address) : .twin(at: address)
    }

    /// Only a proven refusal is stored. Otherwise two twins could lock each other out for good.
    var isPermanent: Bool { if case .twin = self { false } else { true } }

    private static let remedy = "Empty the data directory and start the node again: it joins as a new node."

    var description: String {
        switch self {
        case .outdated:
            "this data directory is an old copy: the cluster has seen a later state of this node (stale boot counter). "
                + "Running it could lose acknowledged messages. " + Self.remedy
        case .removed:
            "the cluster has removed this node. " + Self.remedy
        case .copy(let address):
            "another process runs with this node's identity at \(address), and this data directory is a copy of its "
                + "directory. " + Self.remedy
        case .twin(let address):
            "another process runs with this node's identity\(address.map { " at \($0)" } ?? ""): one data directory "
                + "is a copy of the other. Empty the copy, and it joins as a new node."
        }
    }
}
