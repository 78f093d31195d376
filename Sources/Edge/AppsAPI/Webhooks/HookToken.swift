import ChatModel
import ClusterModel
import RouteKit

/// What an incoming hook's address ends with: the channel, so that any node finds its shard, and 128 bits of chance.
struct HookToken: Hashable, Sendable, CustomStringConvertible {
    let channel: ChannelID
    private let chance: HookSecret

    init(_ channel: ChannelID, _ chance: HookSecret) {
        self.channel = channel
        self.chance = chance
    }

    /// - Returns: nil for anything but exactly what `description` gives.
    init?(_ text: String) {
        guard let (channel, chance) = Self.halves(text[...]) else { return nil }
        self.init(ChannelID(high: channel.0, low: channel.1), HookSecret(high: chance.0, low: chance.1))
    }

    var description: String {
        Base32.text(self.channel.high, self.channel.low) + Base32.text(self.chance.high, self.chance.low)
    }

    /// All that is kept of it.
    var digest: Digest { DigestHash.digest(of: Array(self.description.utf8)) }

    fileprivate static func halves(_ text: Substring) -> ((UInt64, UInt64), (UInt64, UInt64))? {
        guard text.utf8.count == 52, let first = Base32.pair(text.utf8.prefix(26)),
            let second = Base32.pair(text.utf8.dropFirst(26))
        else { return nil }
        return (first, second)
    }
}

/// The part of a token that nobody can guess.
struct HookSecret: PrefixedID {
    static let prefix = "whs_"
    let high: UInt64
    let low: UInt64
    init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }
}

/// A hook's id as clients know it: with the channel, as a message's.
package struct HookPlace: Hashable, Sendable, CustomStringConvertible {
    let channel: ChannelID
    let hook: HookID

    package init(_ channel: ChannelID, _ hook: HookID) {
        self.channel = channel
        self.hook = hook
    }

    init?(_ text: String) {
        guard text.hasPrefix(HookID.prefix),
            let (channel, hook) = HookToken.halves(text.dropFirst(HookID.prefix.utf8.count))
        else { return nil }
        self.init(ChannelID(high: channel.0, low: channel.1), HookID(high: hook.0, low: hook.1))
    }

    package var description: String {
        HookID.prefix + Base32.text(self.channel.high, self.channel.low) + Base32.text(self.hook.high, self.hook.low)
    }
}
