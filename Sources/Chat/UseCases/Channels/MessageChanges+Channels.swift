import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import JSON
import Markdown

// Channels that a text names. They are resolved when it is sent, so that the name leads to the channel whatever it is called
// later.

extension MessageChanges {
    /// Different names of one message that are looked up, all at the same time.
    private static let channelsMax = 16

    func mayNameChannels(_ text: String) -> Bool {
        text.contains(byte: UInt8(ascii: "#")) && self.chat.directory.registry.activeVersion >= .third
            && !ChannelWord.words(in: text).isEmpty
    }

    /// Public channels that the author can see. Names of others stay text, as if nothing were called so: nobody learns from
    /// a message that there is a private channel.
    func channels(in text: String, by author: Principal) async -> [Mention] {
        guard self.mayNameChannels(text) else { return [] }
        var seen: Set<String> = []
        let words = ChannelWord.words(in: text).filter { seen.insert($0.name).inserted }.prefix(Self.channelsMax)
        let found = await withTaskGroup(of: (Int, Mention?).self) { tasks in
            for (place, word) in words.enumerated() {
                tasks.addTask { (place, await self.channel(of: word, for: author)) }
            }
            return await tasks.reduce(into: [Int: Mention]()) { $0[$1.0] = $1.1 }
        }
        return found.sorted { $0.key < $1.key }.map(\.value)
    }

    private func channel(of word: ChannelWord, for author: Principal) async -> Mention? {
        for name in word.candidates {
            for form in FoldedName.channelForms(name) {
                if let channel = await self.publicChannel(UniqueName(kind: .channel, name: form), for: author) {
                    return Mention(channel: channel, name: name)
                }
            }
        }
        return nil
    }

    private func publicChannel(_ name: UniqueName, for author: Principal) async -> ChannelID? {
        do throws(ServiceError) {
            // This node's copy of the directory knows most of them at once.
            var owner = try await self.chat.answer(GetNameOwner(name), consistency: .local)
            if owner == nil { owner = try await self.chat.answerOrUseCopy(GetNameOwner(name)) }
            guard case .channel(let channel) = owner else { return nil }
            let view = try await self.chat.answer(GetChannel(channel, viewer: author.browsing))
            return view.channel.type == .public ? channel : nil
        } catch {
            // A message is not held up by a word that may be none.
            return nil
        }
    }
}
