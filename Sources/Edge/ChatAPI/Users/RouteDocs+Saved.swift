import ChatMachine
import ChatModel
import ClientProtocol
import RouteKit

// The OpenAPI descriptions of saved messages.

extension RouteDoc {
    static let listSaved = RouteDoc(
        "listSaved", .own, "List your saved messages, most recently saved first.", Parameter.page,
        answers: [.ok(.object(Component.partialListFields(Self.savedEntry)))])

    private static let savedEntry = Schema.object([
        .init("message_id", .messageID),
        .init("saved_at", .time),
        .init("message", .described(.nullable(.ref(.message)), "Null if it was deleted, or you cannot read it now.")),
    ])

    static let listSavedIDs = RouteDoc(
        "listSavedIDs", .own, "List the ids of all your saved messages.", [.consistency],
        answers: [.ok(.object([.init("message_ids", .array(.messageID, count: 0...CountLimits.savedPerUser))]))])

    static let saveMessage = RouteDoc(
        "saveMessage", .own, "Save a message for later.", [.message], answers: [.noContent],
        refusals: [.quota, .userDeactivated, .unsupportedVersion],
        details: .init(
            subject: "message", quota: "You can save at most \(CountLimits.savedPerUser) messages. Remove one first."),
        description: """
            Only the id is stored, and the entry stays until you remove it or your account is deactivated. Your \
            sockets get `saved.updated`.
            """)

    static let unsaveMessage = RouteDoc(
        "unsaveMessage", .own, "Remove a message from your saved messages, if it is there.", [.message],
        answers: [.noContent], refusals: [.unsupportedVersion],
        details: .init(subject: "message"))
}
