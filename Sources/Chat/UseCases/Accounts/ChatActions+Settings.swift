import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import JSON

extension ChatActions {
    /// Attempts, where other devices change the settings at the same time. Of those that meet one always gets through.
    private static let settingsAttempts = 20

    /// Changes what `patch` names (JSON Merge Patch), and nothing that another device has changed meanwhile.
    package func changeSettings(of user: UserID, by patch: JSONObject) async throws -> UserSettings {
        for _ in 0..<Self.settingsAttempts {
            let old = try await self.answer(GetSettings(user))
            let new = try old.merged(with: patch, now: self.now())
            // While the cluster is upgraded, the last of two changes wins.
            guard self.chat.directory.registry.activeVersion >= .third else { return try await self.put(new, of: user) }
            do {
                if new.hasPreferences {
                    return try await self.performRepeatedly(PutSettingsWithPreferences(user, new, replacing: old))
                }
                return new.isExtended
                    ? try await self.performRepeatedly(PutExtendedSettings(user, new, replacing: old))
                    : try await self.performRepeatedly(ChangeSettings(user, new, replacing: old))
            } catch let problem as Problem where problem.code == .conflict {
                try await self.runtime.sleep(for: .milliseconds(self.runtime.randomNumber(in: 0...20)))
            }
        }
        throw Problem(.conflict, detail: "The settings were changed concurrently by other requests. Try again.")
    }

    package func put(_ settings: UserSettings, of user: UserID) async throws -> UserSettings {
        if settings.hasPreferences {
            return try await self.performRepeatedly(PutSettingsWithPreferences(user, settings))
        }
        if settings.isExtended { return try await self.performRepeatedly(PutExtendedSettings(user, settings)) }
        return settings.quiet?.zone == nil
            ? try await self.performRepeatedly(UpdateSettings(user, settings))
            : try await self.performRepeatedly(UpdateZonedSettings(user, settings))
    }
}

extension UserSettings {
    fileprivate func merged(with patch: JSONObject, now: Timestamp) throws -> UserSettings {
        var writer = JSONWriter()
        writer.settings(self)
        return try UserSettings(
            (try JSONValue(parsing: writer.bytes).asObject ?? JSONObject()).merged(with: patch), now: now)
    }
}
