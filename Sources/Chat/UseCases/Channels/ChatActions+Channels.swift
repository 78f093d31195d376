import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel
import Identity
import Logging

extension ChatActions {
    // MARK: Creating

    /// Claims the name in the directory and creates the channel in its shard, which tells the directory.
    ///
    /// With a key the id follows from user and key, so that a repetition, on whatever node and whatever became of the
    /// first, meets the same channel and goes through the same steps to the same end.
    package func createChannel(
        name: String, type: ChannelType, topic: String, rights: ChannelRightsPatch = ChannelRightsPatch(),
        by actor: Principal, _ key: IdempotencyKey?, _ logger: Logger
    ) async throws -> ChannelRecord {
        // A guest must not even occupy a name; that it may create nothing, apply decides again.
        try actor.requireNotGuest()
        let id = key.map { ChannelID.derived(user: actor.user, idempotencyKey: $0.key) } ?? self.newID()
        let unique = UniqueName(kind: .channel, name: FoldedName.channel(name))
        // One that was made under this key has its name, and by now perhaps another one.
        let isThere = key == nil ? false : try await self.isThere(id, for: actor)
        if !isThere {
            try await self.checkRight(of: actor, toCreate: type)
            try await self.checkInitial(rights)
            do {
                try await self.perform(ClaimName(unique, id, listed: type == .public, epoch: 0))
            } catch let problem as Problem where problem.code == .nameTaken {
                throw await self.explained(problem, unique, for: actor)
            }
        }
        let new = NewChannel(id: id, name: name, folded: unique.name, type: type, topic: topic)
        do {
            let command = CreateNamedChannel(new, by: actor, key)
            return rights.initial.isDefault
                ? try await self.performRepeatedly(command)
                : try await self.performRepeatedly(CreateChannelWithRights(command, rights))
        } catch let problem as Problem {
            // A name that was claimed in vain: the channel's shard gives it back, unless a channel of this id is called
            // so. Where it can not be asked now, the directory's leader asks later.
            if !isThere { await self.performBestEffort(SettleChannelName(id, folded: unique.name), logger) }
            throw problem
        }
    }

    /// False for one that is not there, or not for this person.
    private func isThere(_ id: ChannelID, for viewer: Principal) async throws -> Bool {
        do {
            _ = try await self.channel(id, viewer: viewer)
            return true
        } catch let problem as Problem where problem.code == .notFound {
            return false
        }
    }

    /// The channel of the actor and these people, and of them only. Its id follows from who is in it, so whoever opens it,
    /// on whatever node, meets the same channel.
    package func openDirect(with others: [UserID], by actor: Principal) async throws -> (
        channel: ChannelRecord, isNew: Bool
    ) {
        try actor.requireNotGuest()
        let people = Set(others + [actor.user]).sorted()
        guard people.count <= FormLimits.directPeopleMax else {
            throw Problem([
                FieldError(
                    field: "user_ids",
                    .tooMany(max: FormLimits.directPeopleMax - 1, "other users", lead: "must contain"))
            ])
        }
        let id = ChannelID.direct(of: people)
        // The channel's shard does not know who exists.
        for person in people where person != actor.user {
            guard try await self.user(person).deactivatedAt != nil else { continue }
            // What was said with somebody who has left stays open; nothing new is begun.
            guard try await self.isThere(id, for: actor) else { throw Problem(.userDeactivated) }
            break
        }
        return try await self.performRepeatedly(OpenDirect(id, people, by: actor))
    }

    // MARK: Names that are taken

    /// Says that an archived channel has the name, which most lists do not show; nothing of a channel that `actor` can not
    /// see.
    private func explained(_ problem: Problem, _ name: UniqueName, for actor: Principal) async -> Problem {
        do {
            guard case .channel(let holder) = try await self.answer(GetNameOwner(name)),
                try await self.channel(holder, viewer: actor).channel.archivedAt != nil
            else { return problem }
        } catch {
            // Private, or not to be asked now: the name is taken all the same.
            return problem
        }
        return Problem(
            .nameTaken, detail: "An archived channel has this name. Rename that channel to free the name.")
    }

    /// Logs of the first version refuse it, when the name has been claimed already.
    private var renamesArchived: Bool { self.chat.directory.registry.activeVersion >= .second }

    // MARK: Changing

    /// How often a rename begins again that met another one.
    private static let renamesMax = 5

    /// Claims the new name and renames; the channel's shard tells the directory what came of it.
    ///
    /// A name that was reserved in vain is not given back from here, since another rename of the same channel may
    /// be using it: the directory's leader finds it, and the channel's shard decides.
    package func rename(_ channel: ChannelID, to name: String, by actor: Principal) async throws {
        let folded = FoldedName.channel(name)
        for attempt in 1...Self.renamesMax {
            let view = try await self.channel(channel, viewer: actor)
            // Apply decides this; but who may not rename must not occupy a name.
            guard view.access(of: actor).allows(.manage) else { throw Problem(.forbidden) }
            guard view.channel.archivedAt == nil || self.renamesArchived else { throw Problem(.channelArchived) }
            if folded != view.extra.folded {
                let unique = UniqueName(kind: .channel, name: folded)
                let claim = ClaimName(
                    unique, channel, listed: view.channel.type == .public, epoch: view.extra.nameEpoch)
                do {
                    try await self.performRepeatedly(claim)
                } catch let problem as Problem where problem.code == .nameTaken {
                    throw await self.explained(problem, unique, for: actor)
                }
            }
            let command = RenameChannel(
                channel, name: name, folded: folded, epoch: view.extra.nameEpoch, by: actor, nil)
            do {
                _ = try await self.performRepeatedly(command)
                return
            } catch let problem as Problem where problem.code == .conflict && attempt < Self.renamesMax {
                try await Task.sleep(for: .milliseconds(20 * attempt))
            }
        }
    }
}
