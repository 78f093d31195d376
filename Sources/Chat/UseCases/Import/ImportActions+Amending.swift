import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

/// Something that an earlier run could not give to a message.
package struct MessageAmendment: Sendable {
    package enum Content: Sendable {
        /// `note` is the line that stands for the file. Without an upload, it only asks whether the file is missing.
        /// A long record became `count` messages, and any of them may have the line.
        case file(FileID?, note: String, count: Int)
        case microseconds(Int64)
    }

    package enum Outcome: String, Sendable, CaseIterable {
        case added
        /// The message lacks the file, and has room for it.
        case missing
        /// The message has as many files as it can have.
        case full
        /// The message has it, is gone, or no longer names the file.
        case unneeded
    }

    package let position: ImportPosition
    package let content: Content

    package init(at position: ImportPosition, _ content: Content) {
        self.position = position
        self.content = content
    }
}

extension ImportActions {
    /// - Returns: the ids that keep another subject.
    package func importAliases(_ aliases: [NewSlackAlias]) async throws -> [String] {
        try self.requireFifthVersion(for: "Slack's ids")
        let known = self.actions.chat.directory.accounts.slackAliases
        let new = aliases.filter { known[$0.text] != $0.subject }
        let due = new.filter { known[$0.text] == nil || $0.replaces }
        if !due.isEmpty { try await self.perform(ImportSlackAliases(due, by: self.actor)) }
        return new.filter { known[$0.text] != nil && !$0.replaces }.map(\.text)
    }

    /// In order, because several may concern one message.
    package func amend(_ amendments: [MessageAmendment], in channel: ChannelID) async throws
        -> [MessageAmendment.Outcome]
    {
        try self.requireFifthVersion(for: "Changes to imported messages")
        // As for a channel that is not there, also if the list is empty.
        _ = try await self.messages(at: .zero, in: channel)
        var outcomes: [MessageAmendment.Outcome] = []
        for amendment in amendments { outcomes.append(try await self.amend(amendment, in: channel)) }
        return outcomes
    }

    private func requireFifthVersion(for subject: String) throws(Problem) {
        guard !self.actions.hasFifthVersion else { return }
        throw Problem(.unsupportedVersion, detail: "\(subject) need 'roost ctl upgrade finalize'.")
    }

    private func messages(at time: Timestamp, in channel: ChannelID) async throws -> [MessageView] {
        let query = GetImportedMessages(channel, at: time, viewer: self.actor, isForImport: true)
        return try await self.actions.answer(query).messages
    }

    /// Reads the message again if it has changed meanwhile, or if the response to the change was lost.
    private func amend(_ amendment: MessageAmendment, in channel: ChannelID) async throws -> MessageAmendment.Outcome {
        try await self.waiting(while: .conflict) {
            let messages = try await self.messages(at: amendment.position.at, in: channel)
                .dropFirst(Int(amendment.position.number))
            switch amendment.content {
            case .file(let file, let note, let count):
                return try await self.attach(file, replacing: note, among: messages.prefix(count))
            case .microseconds(let microseconds):
                guard let message = messages.first, message.deletedAt == nil, message.content.clientID == nil else {
                    return .unneeded
                }
                return try await self.apply(.microseconds(microseconds), to: message)
            }
        }
    }

    private func attach(_ file: FileID?, replacing note: String, among messages: ArraySlice<MessageView>) async throws
        -> MessageAmendment.Outcome
    {
        if messages.contains(where: { $0.content.files.contains { $0.id == file } }) { return .added }
        for message in messages {
            var lines = message.content.text.split(separator: "\n", omittingEmptySubsequences: false)
            guard let place = lines.lastIndex(where: { $0 == note }) else { continue }
            guard message.content.files.count < MessageContent.filesMax else { return .full }
            guard let file else { return .missing }
            // Files of one name have the same note, so the upload may be the one that the message has.
            let upload = try await self.actions.answer(GetFile(file, for: self.actor))
            if message.content.files.contains(where: { $0.name == upload.name && $0.size == upload.size }) {
                return .unneeded
            }
            lines.remove(at: place)
            return try await self.apply(.file(file, text: lines.joined(separator: "\n")), to: message)
        }
        return .unneeded
    }

    private func apply(_ amendment: AmendImportedMessage.Amendment, to message: MessageView) async throws
        -> MessageAmendment.Outcome
    {
        let snapshot = MessageSnapshot(content: message.content, editedAt: message.editedAt, version: message.version)
        do {
            try await self.perform(AmendImportedMessage(message.id, snapshot, amendment, by: self.actor))
            return .added
        } catch let problem as Problem where problem.code == .notFound {
            return .unneeded
        }
    }
}
