// The names under which `RouteMeter` counts a socket's requests.

import ClientProtocol

extension ConnectionState.Effect {
    /// Nil for what needs no work of the cluster.
    var route: String? {
        switch self {
        case .load: "socket auth"
        case .post: "socket send"
        case .fetch: "socket fetch"
        case .subscribe: "socket subscribe"
        case .carryOut(let frame, _): frame.route
        case .verify, .enter, .rebind, .say, .unsubscribe, .ping, .pong, .close, .cut: nil
        }
    }
}

extension ClientFrame {
    fileprivate var route: String? {
        switch self {
        case .edit: "socket edit"
        case .delete: "socket delete"
        case .react, .unreact: "socket react"
        case .typingStart, .typingStop: "socket typing"
        case .read: "socket read"
        case .presenceSet, .presenceWatch: "socket presence"
        case .call: "socket call"
        case .channelsList: "socket channels.list"
        case .auth, .ping, .send, .fetch, .subscribe, .unsubscribe: nil
        }
    }
}
