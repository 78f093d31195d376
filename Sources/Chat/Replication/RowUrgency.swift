// Which rows may wait for their transaction, and which a read need not wait for. Both are lists of exceptions, so that a new
// command or kind of row is safe without an entry here.

import ChatMachine

extension CommandKind {
    /// Messages, read markers and drafts: most of what a cluster logs. They take no right away and start no duty.
    var isOrdinary: Bool {
        switch self {
        case .postMessage, .postRichMessage, .readChannel, .readThread, .putDraft, .removeDraft, .noteOutcomes: true
        default: false
        }
    }

    /// Whether the command's rows may wait as `RowPatience` allows. Rows that revoke a right may not.
    func mayDelay(_ changes: [RowChange]) -> Bool {
        switch self {
        case .react, .unreact, .outboxDelivered, .readNotifications, .settleNotifications: true
        // An effect can be a revocation, and a reused refresh token ends its session.
        case .applyEffect: changes.allSatisfy(\.isOfInboxEntry)
        case .rotateSession: changes.allSatisfy(\.isOfRenewal)
        default: self.isOrdinary
        }
    }
}

extension RowChange {
    /// Whether no `HistoryRequest` reads this row. Queries find it in the machine.
    var isOutsideHistory: Bool {
        switch self {
        case .put(.clock, _, _), .put(.member, _, _), .put(.follow, _, _), .delete(.mention, _), .delete(.outbox, _):
            true
        case .put(.draft, _, _), .delete(.draft, _): true
        default: self.isOfRenewal
        }
    }

    fileprivate var isOfInboxEntry: Bool {
        switch self {
        case .put(.clock, _, _), .put(.inboxMark, _, _), .put(.inbox, _, _): true
        case .keep(.notification, _, _), .drop(.notification, _), .drop(.notificationRead, _): true
        default: false
        }
    }

    fileprivate var isOfRenewal: Bool {
        switch self {
        case .put(.clock, _, _), .put(.session, _, _), .put(.lastActive, _, _): true
        default: false
        }
    }
}
