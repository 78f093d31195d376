import ChatModel
import ClientProtocol

extension Principal {
    /// A guest sees only the channels that it is in.
    package var mayBrowseChannels: Bool { self.role > .guest }

    /// A guest creates no channels, direct messages, bots or apps, and adds nobody to a channel. A front end may call
    /// this before it reads a request, so that the refusal comes before any validation error.
    package func requireNotGuest() throws(Problem) {
        guard self.role > .guest else { throw Problem(.forbidden) }
    }
}
