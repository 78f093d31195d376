import ChatModel
import ClientProtocol
import ClusterModel
import Identity
import RouteKit

/// What an export may read. It travels as a signed token, which exists only once the audit log has the export.
struct ExportScope: Sendable {
    let includesPrivate: Bool
    /// Limits the export to this person's messages and files.
    let user: UserID?
    let expiresAt: Timestamp

    static let lifetimeMilliseconds: Int64 = 24 * 3_600_000
    private static let purpose = "export"

    func includes(_ channel: ChannelRecord) -> Bool { self.includesPrivate || channel.type == .public }

    func includes(author: UserID) -> Bool { self.user == nil || self.user == author }

    func token(for administrator: UserID, _ signer: SignedCursors) -> String {
        let text = "\(self.includesPrivate) \(self.expiresAt.milliseconds) \(self.user?.description ?? "all")"
        return signer.cursor(at: text, list: Self.purpose, reader: administrator)
    }
}

extension ExportScope {
    /// Reads the `export` parameter.
    init(_ call: RestCall, _ signer: SignedCursors, now: Timestamp) throws(Problem) {
        func invalid(_ violation: Violation) -> Problem { Problem([FieldError(field: "export", violation)]) }
        guard let token = call.query["export"] else { throw invalid(.required) }
        let parts = signer.position(of: token, list: Self.purpose, reader: try call.actor.user)?.split(separator: " ")
        guard let parts, parts.count == 3, let end = Int64(parts[1]) else {
            throw invalid(.invalidReference("is not the token of an export that you started"))
        }
        guard now.milliseconds < end else { throw invalid(.expired("has expired; start a new export")) }
        self.init(
            includesPrivate: parts[0] == "true", user: UserID(String(parts[2])), expiresAt: Timestamp(milliseconds: end)
        )
    }
}
