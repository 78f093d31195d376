import ChatModel
import ChatService
import ClientProtocol

extension SocketLoop {
    /// Tells everybody of new and removed emoji, within a tick of this node's hearing of them.
    func followEmoji() {
        let directory = self.services.service.directory
        // Nothing was copied while nothing has changed, and then this costs nothing.
        guard directory.secrets != nil, self.emojiTold != directory.emoji else { return }
        guard let before = self.emojiTold.replace(with: directory.emoji) else { return }
        let frames = ServerFrame.emojiChanges(from: before, to: directory.emoji)
        self.inSlices(self.sockets.values.filter(\.hasEntered)) { socket in
            for frame in frames { socket.step(.news(frame)) }
        }
    }
}

extension Optional {
    /// - Returns: what was there before.
    fileprivate mutating func replace(with value: Wrapped) -> Wrapped? {
        defer { self = value }
        return self
    }
}
