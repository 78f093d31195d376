import ChatModel

extension Schema {
    package static let integrationState = Schema.described(
        .choice { (state: IntegrationState) in state.name }, "Only an active integration can act or is sent anything.")

    private static let channelRight = Schema.choice { (right: ChannelRights.Right) in right.name }

    package static let channelRights: [(name: String, schema: Schema)] = [
        ("post_right", .described(channelRight, "Who may post outside threads, pin, and set the topic and bookmarks.")),
        ("reply_right", .described(channelRight, "Who may reply in threads.")),
        ("add_right", .described(channelRight, "Who may add members.")),
        (
            "poster_ids",
            .described(
                .array(.id(UserID.self), count: 0...ChannelRights.postersMax),
                "The members who may post and reply besides those who manage the channel.")
        ),
    ]

    /// For requests.
    package static let newChannelRights: [Field] = channelRights.map { .optional($0.name, $0.schema) }
}
