import ChatMachine
import ChatModel
import ChatService
import ClientProtocol
import ClusterModel

// Creating something with a unique name: the directory reserves the name for an id, and that id's shard creates it.
//
// If the request is interrupted in between, the directory's leader later aborts the id permanently and frees the name. A
// retry with the same idempotency key must then take another id, which every further retry must find again.

/// The ids that a creation may use, in order. All are in one shard.
package struct CreationIDs<ID: PrefixedID>: Sendable {
    package let first: ID
    /// Whether they derive from an idempotency key, so that other requests may use them too. Otherwise there is only one.
    let isShared: Bool

    package init(_ first: ID, isShared: Bool) {
        self.first = first
        self.isShared = isShared
    }

    func next(after id: ID, in chat: any ChatService) -> ID {
        // Users and channels share one shard map.
        func shard(_ low: UInt64) -> ShardID { chat.shard(of: ChannelID(high: id.high, low: low)) }
        var low: UInt64 = id.low &+ 1
        while shard(low) != shard(id.low) { low &+= 1 }
        return ID(high: id.high, low: low)
    }

    /// Those that a key uses unless it is interrupted many times.
    func likely(in chat: any ChatService) -> [ID] {
        var ids: [ID] = [self.first]
        while self.isShared, ids.count < 8 { ids.append(self.next(after: ids[ids.count - 1], in: chat)) }
        return ids
    }

    /// nil unless the owner has one of these ids. The upper half of a derived id is a hash of the key.
    func id(of owner: NameOwner) -> ID? {
        let id: ID =
            switch owner {
            case .user(let user): ID(high: user.high, low: user.low)
            case .channel(let channel): ID(high: channel.high, low: channel.low)
            }
        return self.isShared && id.high == self.first.high ? id : nil
    }
}

private enum NameState {
    case free
    /// By a creation that is in progress or was interrupted.
    case reserved
    case owned(NameOwner)
}

extension ChatActions {
    /// The refusals of a reservation that an earlier attempt's own reservation can cause.
    private static let selfInflicted: [ProblemCode] = [
        .nameTaken, .inviteInvalid, .inviteRequired, .registrationClosed, .quota,
    ]
    /// Between attempts to get a reserved name. A creation in progress ends within them.
    private static let reservationPauses: [Duration] = [10, 40, 150, 400, 900, 1_500].map { (count: Int) in
        Duration.milliseconds(count)
    }

    /// Reserves `name` for the first id that is not aborted, and creates that.
    ///
    /// A name that is only reserved may become free, and may be held by this request's own earlier attempt. So that is a
    /// temporary failure, and not a refusal.
    ///
    /// - Parameters:
    ///   - reserve: must succeed for an id that holds the name already.
    ///   - create: throws `aborted` for an aborted id.
    func create<ID, Reservation, Created>(
        _ name: UniqueName, as ids: CreationIDs<ID>, owner: (ID) -> NameOwner,
        reserve: (ID) async throws -> Reservation, create: (ID, Reservation) async throws -> Created
    ) async throws -> Created {
        var id: ID = ids.first
        guard !self.faults.contains(.passesOnLastError) else { return try await create(id, try await reserve(id)) }
        var pauses: ArraySlice<Duration> = Self.reservationPauses[...]
        var hasMetAbort = false
        while true {
            let reservation: Reservation
            do {
                reservation = try await reserve(id)
            } catch let refusal as Problem where Self.selfInflicted.contains(refusal.code) {
                switch try await self.state(of: name, nobody: owner(ID(high: 0, low: 0))) {
                case .free:
                    // A concurrent attempt may have reserved the aborted id again for a moment.
                    return try await self.finishing(if: hasMetAbort) { throw refusal }
                case .owned(let holder):
                    guard let earlier = ids.id(of: holder), earlier != id else { throw refusal }
                    id = earlier
                case .reserved:
                    guard let pause = pauses.popFirst() else {
                        throw Problem(
                            .unavailable, detail: "An unfinished request has reserved this name. Try again.",
                            retryAfterSeconds: 5)
                    }
                    try await self.runtime.sleep(for: pause)
                    // An earlier attempt may hold it with a later id.
                    if ids.isShared { id = ids.next(after: id, in: self.chat) }
                }
                continue
            }
            do {
                return try await create(id, reservation)
            } catch let refusal as Problem where refusal.code == .aborted && ids.isShared {
                try await self.release(name, of: owner(id))
                id = ids.next(after: id, in: self.chat)
                hasMetAbort = true
            }
        }
    }

    /// It takes the same steps for every state, so that a stranger's sign-up cannot time which names exist.
    ///
    /// - Parameter nobody: an owner that does not exist.
    private func state(of name: UniqueName, nobody: NameOwner) async throws -> NameState {
        var isHeld = false
        do {
            // No query shows a reservation. This command changes nothing, and is refused if the name is held.
            try await self.performRepeatedly(ReleaseName(name, nobody))
        } catch let refusal as Problem where refusal.code == .notFound {
            isHeld = true
        }
        if let holder = try await self.answer(GetNameOwner(name)) { return .owned(holder) }
        guard isHeld else { return .free }
        // A former username stays with its account.
        guard name.kind == .user, let account = self.chat.directory.accounts.account(mentionedAs: name.name) else {
            return .reserved
        }
        return .owned(.user(account.id))
    }

    /// Undoes the reservation that this request has made. No request may be creating `owner`.
    func release(_ name: UniqueName, of owner: NameOwner) async throws {
        do {
            try await self.performRepeatedly(ReleaseName(name, owner))
            RequestWrites.noteUndo()
        } catch let refusal as Problem where refusal.code == .notFound || refusal.code == .conflict {
            // The reservation has ended already.
        }
    }

    /// Runs the steps that create the owner of a reserved name, and frees the name if they certainly have not.
    ///
    /// - Parameter isShared: another request may be creating the same owner, so only an abort could free the name.
    func releasingOnFailure<Created>(
        _ name: UniqueName, of owner: NameOwner, isShared: Bool, _ create: () async throws -> Created
    ) async throws -> Created {
        do {
            return try await create()
        } catch {
            let code = Problem(anyOf: error).code
            guard !isShared, code != .outcomeUnknown, code != .internal, !self.faults.contains(.passesOnLastError)
            else { throw error }
            try await self.release(name, of: owner)
            throw error
        }
    }
}
