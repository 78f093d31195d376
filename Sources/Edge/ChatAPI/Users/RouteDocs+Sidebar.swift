import ChatModel
import ClientProtocol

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
                + "\(SidebarLayout.entriesMax) channels that are in a section or closed."))
}

extension Component {
    static let sidebarSchema = Schema.object([
        .init("version", .described(.count, "Rises with each change.")),
        .init("sort", .sidebarSort),
        .init(
            "sections",
            .map(.object([.init("name", .text), .init("position", .sectionPosition)]), keys: Schema.sectionPattern)),
        .init(
            "channels",
            .map(
                .object([.init("section", .nullable(.sectionID)), .init("closed_through", .nullable(.closedThrough))]),
                keys: Schema.pattern(ChannelID.self))),
    ])
}

extension Schema {
    fileprivate static let sectionPattern = "^[a-z0-9-]{1,32}$"
    fileprivate static let sectionID = Schema.described(
        .text(pattern: Self.sectionPattern), "A key of `sections`, or `favorites`.")
    fileprivate static let sectionPosition = Schema.described(
        .integer(0...Int64(UInt32.max)), "Sections are shown in ascending order. A new section is last by default.")
    fileprivate static let sidebarSort = Schema.choice { (sort: SidebarLayout.Sort) in sort.name }
    fileprivate static let closedThrough = Schema.described(
        .time, "Clients hide the conversation until its `last_message_at` is later than this.")
}
