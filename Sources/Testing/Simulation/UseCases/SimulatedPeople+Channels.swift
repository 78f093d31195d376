import ChatMachine
import ChatModel
import ClientProtocol
import ClusterModel
import Identity
import JSON
import UseCases

// Operations on channels and messages. `next` runs after an acknowledgement.

extension SimulatedPeople {
    func createChannel(named wanted: String? = nil, _ type: ChannelType, by person: Person) {
        let word: String = self.nextWord()
        let name: String = wanted ?? "room-\(word)"
        let operation = Operation(
            word: word, summary: "create \(type.name) \(name)", writes: [Fact(.created(word))], name: name)
        self.request(operation, by: person) { frontEnd, actor, _ in
            try await frontEnd.actions.createChannel(
                name: name, type: type, topic: word, by: actor,
                IdempotencyKey(user: actor.user, key: word, fingerprint: 0),
                frontEnd.logger)
        }
    }

    func change(_ channel: ChannelID, name: String?, setsTopic: Bool, by person: Person) {
        var operation: Operation = self.operation("change \(channel), name \(name ?? "unchanged")")
        let topic: String? = setsTopic ? operation.word : nil
        if let name { operation.writes.append(Fact(.name(channel), name)) }
        if let topic { operation.writes.append(Fact(.topic(channel), topic)) }
        operation.name = name
        self.request(operation, by: person) { frontEnd, actor, _ in
            let request = try ChangeChannelRequest(JSONObject(fields: ["name": name, "topic": topic]))
            return try await frontEnd.actions.changeChannel(channel, request, by: actor, frontEnd.logger)
        }
    }

    func setArchived(_ isArchived: Bool, _ channel: ChannelID, by person: Person, then next: @escaping () -> Void = {})
    {
        var operation: Operation = self.operation("\(isArchived ? "archive" : "unarchive") \(channel)")
        operation.writes = [Fact(.archived(channel), isArchived)]
        let key = IdempotencyKey(user: person.id, key: operation.word, fingerprint: 0)
        self.keyedRequest(operation, by: person) { actions, actor, _ in
            if isArchived {
                try await actions.performRepeatedly(ArchiveChannel(channel, by: actor, key))
            } else {
                try await actions.performRepeatedly(UnarchiveChannel(channel, by: actor, key))
            }
        } then: {
            next()
        }
    }

    func setMember(
        _ isMember: Bool, _ user: UserID, of channel: ChannelID, as role: ChannelRole? = nil, by person: Person,
        then next: @escaping () -> Void = {}
    ) {
        var operation: Operation = self.operation("\(isMember ? "add" : "remove") \(user), \(channel)")
        operation.writes = [Fact(.member(channel, user), isMember)]
        self.request(operation, by: person) { frontEnd, actor, isRetry in
            if isMember {
                _ = try await frontEnd.actions.addMember(user, to: channel, as: role, by: actor)
            } else if user == actor.user {
                try await frontEnd.actions.leave(channel, by: actor, isRetry: isRetry)
            } else {
                try await frontEnd.actions.removeMember(user, from: channel, by: actor)
            }
        } completion: {
            if $0 != nil { next() }
        }
    }

    func openDirect(with other: UserID, by person: Person) {
        var operation: Operation = self.operation("open a conversation of \(person.id) and \(other)")
        operation.writes = [Fact(.created(ChannelID.direct(of: Set([person.id, other]).sorted()).description))]
        self.keyedRequest(operation, by: person) { actions, actor, _ in
            _ = try await actions.openDirect(with: [other], by: actor)
        }
    }

    // MARK: Messages

    func post(in channel: ChannelID, mentioning handle: String? = nil, by person: Person) {
        var operation: Operation = self.operation("post in \(channel) by \(person.id)")
        operation.writes = [Fact(.created(operation.word))]
        let text: String = operation.word + (handle.map { " @\($0)" } ?? "")
        let draft = MessageDraft(
            channel: channel, content: MessageContent(text: text, clientID: operation.word, thread: nil))
        self.request(operation, by: person) { frontEnd, actor, _ in
            try await frontEnd.actions.post(draft, by: actor).event
        }
    }

    /// The bot joins by posting.
    func post(in channel: ChannelID, by bot: BotRecord) {
        var operation: Operation = self.operation("post in \(channel) by the bot \(bot.id)")
        operation.writes = [Fact(.member(channel, bot.id)), Fact(.created(operation.word))]
        operation.credentials = [Fact(.deactivated(bot.owner), false)]
        let content = MessageContent(text: operation.word, clientID: operation.word, thread: nil)
        self.perform(operation) { frontEnd, _ in
            _ = try frontEnd.actions.secrets()
            let actor: Principal = try await frontEnd.authenticate(try frontEnd.authenticator.token(of: bot))
            return try await frontEnd.actions.asOneRequest {
                try await frontEnd.actions.postJoining(MessageDraft(channel: channel, content: content), by: actor)
            }
        }
    }

    func edit(_ message: MessageID, by person: Person, then next: @escaping () -> Void = {}) {
        var operation: Operation = self.operation("edit \(message)")
        let text: String = operation.word
        operation.writes = [Fact(.text(message), text)]
        self.request(operation, by: person) { frontEnd, actor, _ in
            try await frontEnd.actions.messageChanges.edit(message, text, by: actor).view
        } completion: {
            if $0 != nil { next() }
        }
    }

    func setReaction(_ isSet: Bool, to message: MessageID, by person: Person, then next: @escaping () -> Void = {}) {
        var operation: Operation = self.operation("\(isSet ? "react" : "unreact") \(message) by \(person.id)")
        operation.writes = [Fact(.reaction(message, person.id), isSet)]
        self.request(operation, by: person) { frontEnd, actor, _ in
            isSet
                ? try await frontEnd.actions.perform(React(message, emoji: "👍", by: actor))
                : try await frontEnd.actions.perform(Unreact(message, emoji: "👍", by: actor))
        } completion: {
            if $0 != nil { next() }
        }
    }

    func schedule(in channel: ChannelID, afterMilliseconds delay: Int, by person: Person) {
        var operation: Operation = self.operation("schedule in \(channel) by \(person.id), after \(delay) ms")
        let word: String = operation.word
        operation.writes = [Fact(.scheduled(word))]
        operation.consequences = [Fact(.created(word))]
        operation.needs = [Fact(.member(channel, person.id)), Fact(.archived(channel), false)]
        let time: Timestamp = self.world.wallClock(at: self.world.nodes[0]).advanced(byMilliseconds: Int64(delay))
        let draft = MessageDraft(channel: channel, content: MessageContent(text: word, clientID: nil, thread: nil))
        self.keyedRequest(operation, by: person) { actions, actor, _ in
            _ = try await actions.schedule(draft, at: time, id: try actions.newID(by: actor.user, key: word), by: actor)
        }
    }

    func read(_ channel: ObservedWorkspace.Channel, by person: Person) {
        var operation: Operation = self.operation("read \(channel.id) by \(person.id)")
        if channel.type != .public { operation.needs = [Fact(.member(channel.id, person.id))] }
        let id: ChannelID = channel.id
        self.request(operation, by: person) { frontEnd, actor, _ in
            try await frontEnd.actions.answer(GetHistory(id, viewer: actor, .newest, limit: 5)).head
        }
    }
}
