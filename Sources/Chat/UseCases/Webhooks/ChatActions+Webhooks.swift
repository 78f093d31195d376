import ChatMachine
import ChatModel
import ChatService
import ClusterModel

// Who may see and change a webhook, and whether its creator still has the rights that it needs.

/// An outgoing webhook as one account sees it.
package struct OutgoingHookView: Sendable {
    package let hook: OutgoingHook
    package let viewer: Principal
    /// The webhook's channels that the viewer manages.
    package let managedChannels: [ChannelID]
    /// What stops the whole webhook, whether or not a pause is stored.
    package var lostRight: LostRight?
    /// The channels that are not delivered because the creator no longer manages them.
    package var pausedChannels: [ChannelID] = []
    package var state = IntegrationState.active

    init(_ hook: OutgoingHook, viewer: Principal, managedChannels: [ChannelID]) {
        self.hook = hook
        self.viewer = viewer
        self.managedChannels = managedChannels
    }

    /// False while the webhook, or the bot that created it, waits or is blocked.
    package var isApproved: Bool { self.state == .active && self.lostRight != .approval }

    package var pauseReason: String? {
        (self.isApproved ? self.lostRight : .approval)?.reason ?? self.hook.pause.map(Self.inRetrospect)
    }

    /// A stored pause outlasts its cause, so its text is false once the creator has the right again.
    private static func inRetrospect(_ pause: String) -> String {
        let cause: String? =
            switch pause {
            case LostRight.deactivated.reason: "its creator was deactivated"
            case LostRight.guest.reason: "its creator became a guest"
            case LostRight.demoted.reason: "its creator lost the administrator role"
            case LostRight.botSuspended.reason: "the owner of its bot was deactivated or became a guest"
            default: nil
            }
        return cause.map { "The webhook was paused when \($0). Resume it to send events again." } ?? pause
    }

    /// Whether the viewer may change and test the webhook, and read its delivery log.
    package var canEdit: Bool {
        guard self.hook.isManaged(by: self.viewer) else { return false }
        guard let channels = self.hook.channels else { return self.viewer.role == .admin }
        // The creator must be able to take a lost channel out of the list.
        return self.hook.createdBy == self.viewer.user
            ? !self.managedChannels.isEmpty : self.managedChannels == channels
    }

    /// The counts of the queue show the activity of all the webhook's channels, so the viewer must manage them all.
    package var canSeeQueue: Bool {
        self.canEdit && (self.hook.channels ?? []).allSatisfy(self.managedChannels.contains)
    }

    /// Whether the viewer may pause and delete the whole webhook.
    package var canStop: Bool { self.hook.isManaged(by: self.viewer) || self.managedChannels == self.hook.channels }
}

extension Principal {
    /// The directory knows no channels, so it leaves other people's webhooks to administrators. Use this only after
    /// checking that the account manages the webhook's channels. The directory still checks the account itself.
    var managingWebhooks: Principal { Principal(user: self.user, role: .admin, session: self.session) }
}

extension ChatActions {
    /// The outgoing webhooks that the viewer created or whose channels the viewer manages; all for an administrator.
    func outgoingHooks(
        viewer: Principal, _ consistency: Consistency = .linearizable, where isWanted: (OutgoingHook) -> Bool
    ) async throws -> [OutgoingHookView] {
        let hooks = try await self.answer(ListOutgoingHooks(viewer: viewer.managingWebhooks), consistency)
            .filter(isWanted)
        let managed = try await self.managed(hooks.flatMap { $0.channels ?? [] }, by: viewer, consistency)
        var views = hooks.map {
            OutgoingHookView($0, viewer: viewer, managedChannels: ($0.channels ?? []).filter(managed.contains))
        }
        views.removeAll { !$0.hook.isManaged(by: viewer) && $0.managedChannels.isEmpty }
        let states = try await self.states(of: views.map { .webhook($0.hook.id) }, consistency)
        for (place, state) in zip(views.indices, states) { views[place].state = state }
        for (user, places) in views.indices.sortedGroups(by: { views[$0].hook.createdBy }) {
            let creator = try await self.creator(user)
            let channels = places.flatMap { views[$0].hook.channels ?? [] }
            let kept = user == viewer.user ? managed : try await self.managed(channels, by: creator.actor, consistency)
            for place in places {
                let hook = views[place].hook
                let paused = (hook.channels ?? []).filter { !kept.contains($0) }
                views[place].pausedChannels = paused
                views[place].lostRight = hook.lostRight(of: creator) ?? (paused == hook.channels ? .channel : nil)
            }
        }
        return views
    }

    /// - Returns: nil while the incoming webhook may post.
    func lostRight(
        of hook: HookRecord, in channel: ChannelID, _ consistency: Consistency = .linearizable
    ) async throws -> LostRight? {
        let creator = try await self.creator(hook.createdBy)
        if let lost = creator.lostRight(scopes: HookRecord.scopes) { return lost }
        return try await self.managed([channel], by: creator.actor, consistency).isEmpty ? .channel : nil
    }

    /// Those of `channels` in which the actor may create webhooks.
    package func managed(
        _ channels: [ChannelID], by actor: Principal, _ consistency: Consistency = .linearizable
    ) async throws -> Set<ChannelID> {
        guard actor.role > .guest else { return [] }
        let views = try await self.channels(Set(channels).sorted(), viewer: actor, consistency)
        return Set(views.filter { actor.role.manages($0.channel.type, as: $0.member?.role) }.map(\.channel.id))
    }

    private func creator(_ user: UserID) async throws -> Creator {
        if let known = self.chat.directory.accounts.creator(user) { return known }
        // The account is newer than this node's copy of the directory.
        return Creator(try await self.answer(GetAccount(user)), bot: nil, owner: nil)
    }
}
