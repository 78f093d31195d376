import ChatModel
import ClusterModel

// Names are unique because one log decides them: reserve, create elsewhere, confirm; or release.
//
// A channel can change its name, so that "confirm" and "release" of one name can follow each other. Its own shard sends
// both, as effects of one lane, so they arrive in the order in which they were decided. What gateways send may come at
// any time, and again: they only claim a name, and say which epoch of the channel's name they want to replace. The
// channel's shard counts epochs up and takes a rename of the current one only. So when it leaves a name with epoch e,
// claims below e are dead for ever, and one of e or above may still be used: the name stays reserved for it.

extension ShardMachine {
    /// Does the directory hold anything beyond what its founder wrote: a name, or a second node?
    package var holdsOnlyBootstrapEntries: Bool { self.names.isEmpty && self.registry.nodes.count <= 1 }

    /// Names that stayed reserved since before `time`, oldest first: their creation was cut off half way,
    /// and somebody has to find out how far it came.
    package func stalePendingNames(olderThan time: Timestamp) -> [(UniqueName, NameOwner)] {
        self.names.reserved(before: time)
    }

    var registrationRefusal: Refusal? {
        switch self.registration {
        case .open: nil
        case .invite: .inviteRequired
        case .closed: .registrationClosed
        }
    }

    mutating func confirm(
        _ name: UniqueName, _ owner: NameOwner, _ effects: inout ApplyEffects
    ) throws(Refusal) {
        let key = RecordKey.of(name)
        guard var held = self.names[key], held.owner == owner else { throw .notFound }
        guard !held.isConfirmed else { return }
        held.isConfirmed = true
        self.set(held, for: key, &effects)
        if case .user(let user) = owner { self.openAccount(user, name.name, held.role ?? .member, &effects) }
    }

    mutating func release(
        _ name: UniqueName, _ owner: NameOwner, _ effects: inout ApplyEffects
    ) throws(Refusal) {
        let key = RecordKey.of(name)
        guard let held = self.names[key] else { return }
        guard held.owner == owner else { throw .notFound }
        // Somebody is called so: an account for ever, a channel until its own shard says otherwise.
        guard !held.isConfirmed else { throw .conflict }
        if case .user(let user) = owner { self.giveBackReservation(of: user, &effects) }
        self.names.set(nil, for: key)
        self.record(.delete(kind: .name, key: key), &effects)
    }

    // MARK: Names of channels

    /// The first come. The same channel again keeps what it has, with the later claim.
    mutating func claim(
        _ name: UniqueName, _ channel: ChannelID, _ isListed: Bool, _ epoch: UInt64, _ effects: inout ApplyEffects
    ) throws(Refusal) {
        let key = RecordKey.of(name)
        var record =
            self.names[key]
            ?? NameRecord(owner: .channel(channel), isConfirmed: false, isListed: isListed, at: self.clock, role: nil)
        guard record.owner == .channel(channel) else { throw .nameTaken }
        record.claim = max(record.claim, epoch)
        self.setIfChanged(record, for: key, &effects)
    }

    /// The channel is called so: its shard says it.
    ///
    /// A claim came before, and stands; a channel that was made without one gets the name too when it is free.
    mutating func keep(
        _ name: UniqueName, _ channel: ChannelID, _ isListed: Bool, _ effects: inout ApplyEffects
    ) throws(Refusal) {
        let key = RecordKey.of(name)
        var record =
            self.names[key]
            ?? NameRecord(owner: .channel(channel), isConfirmed: true, isListed: isListed, at: self.clock, role: nil)
        guard record.owner == .channel(channel) else { throw .nameTaken }
        record.isConfirmed = true
        record.isListed = isListed
        self.setIfChanged(record, for: key, &effects)
    }

    /// The channel is not called so, and its name is of `epoch` now.
    mutating func leave(
        _ name: UniqueName, _ channel: ChannelID, _ epoch: UInt64, _ effects: inout ApplyEffects
    ) throws(Refusal) {
        let key = RecordKey.of(name)
        guard var held = self.names[key] else { return }
        guard held.owner == .channel(channel) else { throw .notFound }
        guard held.claim < epoch else {
            guard held.isConfirmed else { return }
            // Somebody has begun to give the name to the channel again.
            held.isConfirmed = false
            held.at = self.clock
            self.set(held, for: key, &effects)
            return
        }
        self.names.set(nil, for: key)
        self.record(.delete(kind: .name, key: key), &effects)
    }

    private mutating func setIfChanged(_ record: NameRecord, for key: [UInt8], _ effects: inout ApplyEffects) {
        guard self.names[key] != record else { return }
        self.set(record, for: key, &effects)
    }

    mutating func set(_ record: NameRecord, for key: [UInt8], _ effects: inout ApplyEffects) {
        self.names.set(record, for: key)
        self.record(.put(kind: .name, key: key, value: record.encoded), &effects)
    }
}
