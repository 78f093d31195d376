import JSON

/// Turns one channel's items into Slack's records. It sees each item twice, because a record tells what came after it.
protocol ChannelHistory: AnyObject {
    /// The last part of the path that lists the items.
    var route: String { get }
    func preview(_ item: JSONObject)
    /// Called in the same order, after every item was previewed. The records' times rise.
    func record(of item: JSONObject) throws -> SlackRecord?
}

/// A channel's messages as they are now.
final class PresentHistory: ChannelHistory {
    let route = "messages"
    private let channel: String
    private var threads = SlackThreads()
    private var clock = SlackClock()

    /// - Parameter channel: its id in Slack's form.
    init(of channel: String) { self.channel = channel }

    func preview(_ item: JSONObject) { self.threads.add(item.object("message")) }

    func record(of item: JSONObject) -> SlackRecord? {
        let message = item.object("message")
        let time = self.clock.next(at: message.time("created_at"))
        return SlackRecord(message, mrkdwn: item.text("mrkdwn"), at: time, in: self.channel, threads: self.threads)
    }
}
