import ChatModel
import ClusterModel

/// A link of the web client: `…/#/c/CHANNEL`, followed by nothing, `/SEQ`, `/t/ROOT` or `/t/ROOT/SEQ`.
struct PastedLink {
    let channel: ChannelID
    /// nil for a link to a channel.
    let message: MessageID?

    init?(_ text: String) {
        guard let place = text.split(separator: "#").last, place.hasPrefix("/c/") else { return nil }
        let parts = place.prefix { $0 != "?" }.split(separator: "/").dropFirst()
        guard let channel = parts.first.flatMap({ ChannelID(String($0)) }) else { return nil }
        self.channel = channel
        self.message = parts.last.flatMap { MessageID("\(channel).\($0)") }
    }
}
