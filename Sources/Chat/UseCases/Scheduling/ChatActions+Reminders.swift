import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

extension ChatActions {
    /// A reminder can be only for a message that the actor can see.
    package func setReminder(_ reminder: Reminder, by actor: Principal) async throws -> Reminder {
        if let message = reminder.message { _ = try await self.answer(GetMessage(message, viewer: actor)) }
        return try await self.performRepeatedly(
            SetReminder(actor.user, reminder), onInvalid: .outsideOfTime("at", daysMax: FormLimits.reminderDaysMax))
    }

    package func reminder(_ id: ReminderID, of user: UserID) async throws -> Reminder? {
        let all = try await self.answer(ListReminders(user))
        return all.first { $0.id == id }
    }
}
