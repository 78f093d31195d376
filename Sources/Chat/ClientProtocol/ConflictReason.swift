/// Why a bot or an app did not carry out a command or an interaction. Clients translate it.
package enum ConflictReason: String, Sendable, Hashable, CaseIterable {
    case notConnected = "not_connected"
    case paused
    /// Its secrets or its owner's rights were revoked.
    case disabled
    case noResponse = "no_response"
    case appError = "app_error"
    case notInChannel = "not_in_channel"
    case readOnly = "read_only"
    case repeated
}

extension Problem {
    package init(conflict reason: ConflictReason, _ detail: String) {
        self.init(.conflict, detail: detail)
        self.reason = reason
    }
}
