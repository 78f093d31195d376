import ChatModel
import ChatService

extension AppEvent {
    /// Whether it is a new message to an assistant outside a thread. Each starts a thread of its own.
    var startsAssistantThread: Bool {
        guard case .messageCreated(let content) = self.event.body else { return false }
        return self.channelType == .direct && self.app.settings.isAssistant && content.thread == nil
            && self.event.actor != self.app.bot
    }
}
