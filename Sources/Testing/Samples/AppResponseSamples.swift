import ChatMachine
import ChatModel
import ClusterModel

/// What apps write where their bots are not members, and what they ask about webhooks.
enum AppResponseSamples {
    private static let member = UserID(high: 0x0505_0505_0505_0505, low: 0x0505_0505_0505_0505)
    private static var edit: EditMessage { ValueGenerator.blocksEdit }

    static var post: PostForMember {
        let content = MessageContent(plain: "a", clientID: nil, thread: nil)
        return PostForMember(PostMessage(Self.edit.channel, content, by: Self.edit.actor), for: Self.member)
    }

    static var change: ChangeForMember { ChangeForMember(Self.edit, for: Self.member) }

    static var hookAuthor: FindHookAuthor {
        FindHookAuthor(.directory, HookID(high: Self.member.high, low: Self.member.low), viewer: Self.edit.actor)
    }

    static var all: [Sample] {
        [
            Sample("postForMember", Self.post), Sample("changeForMember", Self.change),
            Sample(
                "deleteForMember",
                ChangeForMember(deleting: Self.edit.message, of: Self.edit.actor.user, for: Self.member)),
            Sample("hookAuthor", Self.hookAuthor),
        ]
    }
}
