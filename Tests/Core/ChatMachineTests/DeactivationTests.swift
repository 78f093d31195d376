import Testing

@testable import ChatMachine

@Suite struct DeactivationTests {
    @Test func `all of a user's state is either dropped at deactivation or kept on purpose`() {
        let dropped = ["drafts", "scheduled", "reminders", "saved", "surfaces", "presenceChoice"]
        let endedWithSessions = ["details", "devices"]
        let erasedByPolicy = ["profile", "sidebar"]
        let keptUntilErasure = ["settings", "inbox", "mail", "keys"]
        let kept = ["listingVersion", "standingVersion"] + keptUntilErasure
        let fields = Set(Mirror(reflecting: UserExtras()).children.compactMap(\.label))
        #expect(
            fields.symmetricDifference(dropped + endedWithSessions + erasedByPolicy + kept).isEmpty,
            "Decide in ShardMachine+Standing.swift what deactivation does with the field, and in `wipe` what erasure does."
        )
    }
}
