import ChatMachine
import ChatModel
import ClusterModel

enum ErasureSamples {
    private static let ones: UInt64 = 0x0101_0101_0101_0101
    private static let channel = ChannelID(high: ones, low: ones)
    private static let person = UserID(high: 2 * ones, low: 2 * ones)
    private static let actor = Principal(user: person, role: .admin, session: SessionID(high: 3 * ones, low: 3 * ones))
    private static let order = ErasureOrder(person, messages: .delete, wasImported: true)

    static let progress = GetErasure(of: person, in: ShardID(7))

    static var all: [Sample] {
        [
            Sample("erasePerson", ErasePerson(person, messages: .delete, by: actor)),
            Sample("deleteChannel", DeleteChannel(channel, by: actor)),
            Sample("deleteFlags", DeleteFlags([FlagID(high: 4 * ones, low: 4 * ones)], by: actor)),
            Sample("erasure", progress),
            Sample("erasePerson", ShardEffect.erasePerson(order, username: "a")),
            Sample("eraseFromChannels", ShardEffect.eraseFromChannels(order, former: [channel])),
            Sample("channelDeleted", ShardEffect.channelDeleted(channel, by: actor)),
            Sample("any", ErasureProgress(.keep, channelsLeft: 3, heldChannels: 2)),
            Sample("userErased", Refusal.userErased),
        ]
    }
}
