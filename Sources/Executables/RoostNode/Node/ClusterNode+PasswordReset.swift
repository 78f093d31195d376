import ChatMachine
import ChatModel
import ChatService
import ClusterModel
import Logging
import Membership
import Routing
import SCIM
import UseCases

extension ClusterNode {
    /// Carries out the pending order of `roost node reset-password`, if there is one.
    ///
    /// - Parameter directories: the LDAP providers. Their links stay, or the directory could no longer lock the account.
    ///   So does a link that SCIM needs for that.
    func resetPassword(ifAskedBy request: PasswordResetRequest, keeping directories: [String]) async {
        do {
            guard let order = try request.take() else { return }
            var progress = ResetProgress(directories: directories)
            let failure = await self.failure(of: order, &progress)
            try request.write(
                PasswordResetRequest.Result(
                    id: order.id, failure: failure, unlinked: progress.unlinked.sorted(), kept: progress.kept))
        } catch {
            self.logger.error("Cannot process a password reset request", metadata: ["error": "\(error)"])
        }
    }

    private struct ResetProgress {
        let directories: [String]
        var isAudited = false
        var unlinked: Set<String> = []
        var kept: [String] = []
    }

    private func failure(of order: PasswordResetRequest.Order, _ progress: inout ResetProgress) async -> String? {
        let deadline = ContinuousClock.now + .seconds(15)
        while true {
            do {
                try await self.reset(order, &progress)
                self.logger.notice("An operator reset a password", metadata: ["user": "\(order.username)"])
                return nil
            } catch let failure as NodeFailure {
                return failure.description
            } catch ServiceError.refused(let refusal) where refusal != .congested {
                return "the cluster refused the reset (\(refusal))"
            } catch {
                guard ContinuousClock.now < deadline, (try? await Task.sleep(for: .milliseconds(250))) != nil else {
                    return "the cluster did not confirm the reset (\(error)); check that a majority of its nodes is "
                        + "running, and run the command again"
                }
            }
        }
    }

    /// Every step can be repeated. The audit entry comes first, so that no reset goes unrecorded.
    private func reset(_ order: PasswordResetRequest.Order, _ progress: inout ResetProgress) async throws {
        let name = UniqueName(kind: .user, name: order.username)
        guard case .user(let id) = try await self.router.answer(GetNameOwner(name)) else {
            throw NodeFailure("user '\(order.username)' not found")
        }
        guard self.router.directory.accounts.bot(id) == nil else {
            throw NodeFailure("'\(order.username)' is a bot and has no password")
        }
        guard try await self.router.answer(GetUser(id)).deactivatedAt == nil else {
            throw NodeFailure("'\(order.username)' is deactivated; an administrator must reactivate the account first")
        }
        if self.router.directory.registry.activeVersion < ChangePassword.introducedIn {
            guard order.raisesDataVersion else {
                throw NodeFailure(
                    "data version 1 cannot change passwords; upgrade all nodes, then repeat the command with "
                        + "--raise-data-version")
            }
            _ = try await self.router.perform(SetActiveVersion(ChangePassword.introducedIn))
        }
        if !progress.isAudited {
            let note = AuditNote(
                actor: nil, action: "user.reset_password", target: id.description,
                details: [AuditDetail(name: "node", value: self.identity.node.description)], at: .wallClock)
            _ = try await self.router.perform(RecordAudit(note))
            progress.isAudited = true
        }
        _ = try await self.router.perform(ChangePassword(id, to: order.passwordHash, replacing: nil, keeping: nil))
        // After the password, so that the old one never works without its second factor.
        guard self.router.directory.registry.activeVersion >= ResetSecondFactors.introducedIn else { return }
        if try await self.router.secondFactors(of: id).isEnrolled {
            let note = AuditNote(
                actor: nil, action: "user.reset_second_factor", target: id.description,
                details: [AuditDetail(name: "node", value: self.identity.node.description)], at: .wallClock)
            _ = try await self.router.perform(RecordAudit(note))
        }
        // This also drops an unconfirmed setup and a lock.
        _ = try await self.router.perform(ResetSecondFactors(id))
        try await self.unlinkIdentities(of: id, &progress)
        // A passkey or a provider needs no password, so it may have started a session since the password changed.
        _ = try await self.router.perform(EndSessions(id, keeping: nil))
        try await ChatActions(self.router, now: { .wallClock }).awaitRevocations(of: id)
    }

    /// Whoever knew the old password may have linked an identity, which needs neither password nor second factor.
    private func unlinkIdentities(of user: UserID, _ progress: inout ResetProgress) async throws {
        let scim = SCIMServer(self.router, providers: [], now: { .wallClock })
        progress.kept = []
        for identity in try await self.router.answer(FindIdentities.ofUser(user)).flatMap(\.identities).map(\.key) {
            let provider = identity.provider
            if try await scim.reachesOnly(through: identity, user) || progress.directories.contains(provider) {
                progress.kept.append(provider)
                continue
            }
            progress.unlinked.insert(provider)
            if self.router.directory.registry.activeVersion >= RemoveIdentity.introducedIn {
                _ = try await self.router.perform(RemoveIdentity(provider, from: user, by: nil))
            } else {
                _ = try await self.router.perform(UnlinkIdentity(provider, from: user, keeping: nil))
            }
        }
    }
}
