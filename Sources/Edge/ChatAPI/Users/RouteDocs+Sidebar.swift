import ChatModel
import ClientProtocol
import RouteKit

extension RouteDoc {
    static let getSidebar = RouteDoc(
        "getSidebar", .own, "Get your sidebar's sections, favorites and closed conversations.", [.consistency],
        answers: [.ok(.ref(.sidebar))])

    static let changeSidebar = RouteDoc(
        "changeSidebar", .own,
        "Update your sidebar with a JSON Merge Patch (RFC 7396). A new section needs a name; null deletes a section.",
        body: .json([
            .optional("sort", .sidebarSort),
            .sometimes(
                "sections",
                .map(
                    .nullable(
                        .object([
                            .sometimes("name", TextRule.displayName.schema), .sometimes("position", .sectionPosition),
                        ])),
                    keys: Schema.sectionPattern, countMax: SidebarPatch.sectionsMax)),
            .sometimes(
                "channels",
                .map(
                    .nullable(
                        .object([.optional("section", .sectionID), .optional("closed_through", .closedThrough)])),
                    keys: Schema.pattern(ChannelID.self), countMax: SidebarPatch.entriesMax)),
        ]),
        answers: [.ok(.ref(.sidebar), "The updated sidebar.")],
        refusals: [.quota, .userDeactivated, .unsupportedVersion],
        details: .init(
            quota: "You can have at most \(SidebarLayout.sectionsMax) sections, and at most "
                + "\(SidebarLayout.entriesMax) channels that are in a section or closed."),
        description: """
            The patch is atomic, so devices that change different entries do not undo each other. It can have \
            1,000 entries in `channels`. You choose the ids of sections. A `section` that does not exist becomes \
            null, and each change drops the entries of channels that you have left.
            """)
}
