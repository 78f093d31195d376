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
    /// How often one idempotency key can be aborted.
    private static var countMax: Int { 8 }

    package let first: ID
    /// Whether they derive from an idempotency key, so that other requests may use them too.
    let isShared: Bool

    package init(_ first: ID, isShared: Bool) {
        self.first = first
        self.isShared = isShared
    }

    func all(in chat: any ChatService) -> [ID] {
        guard self.isShared else { return [self.first] }
        // Users and channels share one shard map.
        func shard(_ low: UInt64) -> ShardID { chat.shard(of: ChannelID(high: self.first.high, low: low)) }
        let home = shard(self.first.low)
        var (ids, low) = ([self.first], self.first.low)
        while ids.count < Self.countMax {
            low &+= 1
            if shard(low) == home { ids.append(ID(high: self.first.high, low: low)) }
        }
        return ids
    }
}

extension ChatActions {
    /// The refusals of a reservation that an earlier attempt's own reservation can cause.
    private static let selfInflicted: [ProblemCode] = [
        .nameTaken, .inviteInvalid, .inviteRequired, .registrationClosed, .quota,
    ]

    /// Reserves `name` for the first id that is not aborted, and creates that.
    ///
    /// - Parameters:
    ///   - reserve: must succeed for an id that holds the name already.
    ///   - create: throws `aborted` for an aborted id.
    func create<ID, Reservation, Created>(
        _ name: UniqueName, as ids: CreationIDs<ID>, owner: (ID) -> NameOwner,
        reserve: (ID) async throws -> Reservation, create: (ID, Reservation) async throws -> Created
    ) async throws -> Created {
        guard ids.isShared, !self.faults.contains(.passesOnLastError) else {
            return try await create(ids.first, try await reserve(ids.first))
        }
        let all = ids.all(in: self.chat)
        var firstRefusal: Problem?
        var hasMetAbort = false
        for id in all {
            let reservation: Reservation
            do {
                reservation = try await reserve(id)
            } catch let refusal as Problem where Self.selfInflicted.contains(refusal.code) {
                // An earlier attempt may hold the name with a later id. Only a confirmed holder can be looked up.
                if firstRefusal == nil, let holder = try await self.answer(GetNameOwner(name)),
                    !all.contains(where: { owner($0) == holder })
                {
                    throw refusal
                }
                firstRefusal = firstRefusal ?? refusal
                continue
            }
            do {
                return try await create(id, reservation)
            } catch let refusal as Problem where refusal.code == .aborted {
                try await self.release(name, of: owner(id))
                (firstRefusal, hasMetAbort) = (nil, true)
            }
        }
        guard let refusal = firstRefusal else {
            throw Problem(.aborted, detail: "The request was interrupted too often. Use a new idempotency key.")
        }
        // A concurrent attempt may have reserved the aborted id again for a moment.
        return try await self.finishing(if: hasMetAbort) { throw refusal }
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
