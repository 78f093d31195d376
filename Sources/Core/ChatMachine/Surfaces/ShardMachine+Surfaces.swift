import ChatModel
import ClusterModel

/// What the machine keeps of a surface. The content is on disk only.
struct SurfaceMark: Sendable, Equatable, Wire {
    let revision: UInt64
    let expiresAt: Timestamp

    init(revision: UInt64, expiresAt: Timestamp) {
        self.revision = revision
        self.expiresAt = expiresAt
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(self.revision)
        writer.write(self.expiresAt)
    }
    init(from reader: inout ByteReader) throws(WireError) {
        self.init(revision: try reader.read(), expiresAt: try reader.read())
    }
}

extension ShardMachine {
    mutating func putSurface(_ put: PutSurface, _ effects: inout ApplyEffects) throws(Refusal) {
        let (user, key) = (put.user, put.surface.key)
        guard let index = self.users.index(forKey: user) else { throw .notFound }
        guard self.users.values[index].record.deactivatedAt == nil else { throw .userDeactivated }
        let stored = self.users.values[index].extras.surfaces[key]
        guard stored?.revision != put.surface.revision else { return }
        if let replacing = put.replacing, replacing != stored?.revision ?? 0 { throw .conflict }
        guard put.lifeSeconds > 0 else { return self.dropSurface(key, of: user, &effects) }

        let row = key.recordKey(of: user)
        if let stored {
            self.timers.remove(.surfaceEnd, row, due: stored.expiresAt)
        } else {
            self.makeRoom(for: key.kind, of: user, &effects)
        }
        let mark = SurfaceMark(
            revision: put.surface.revision,
            expiresAt: self.clock.advanced(byMilliseconds: Int64(put.lifeSeconds) * 1000))
        self.users.values[index].extras.surfaces[key] = mark
        self.timers.insert(.surfaceEnd, row, due: mark.expiresAt)
        self.record(.put(kind: .surface, key: row, value: mark.encoded), &effects)
        self.record(.keep(.surface, key: row, value: put.surface.encoded), &effects)
    }

    private mutating func makeRoom(for kind: Surface.Kind, of user: UserID, _ effects: inout ApplyEffects) {
        guard (self.users[user]?.extras.surfaces.count ?? 0) >= kind.countMax,
            let marks = self.users[user]?.extras.surfaces.filter({ $0.key.kind == kind }), marks.count >= kind.countMax,
            let first = marks.min(by: { ($0.value.expiresAt, $0.key.slot) < ($1.value.expiresAt, $1.key.slot) })
        else { return }
        self.dropSurface(first.key, of: user, &effects)
    }

    private mutating func dropSurface(_ key: Surface.Key, of user: UserID, _ effects: inout ApplyEffects) {
        guard let index = self.users.index(forKey: user),
            let mark = self.users.values[index].extras.surfaces.removeValue(forKey: key)
        else { return }
        let row = key.recordKey(of: user)
        self.timers.remove(.surfaceEnd, row, due: mark.expiresAt)
        self.record(.delete(kind: .surface, key: row), &effects)
        self.record(.drop(.surface, key: row), &effects)
    }

    /// Drops all of a user's surfaces but those of the kind `kept`.
    mutating func dropSurfaces(of user: UserID, keeping kept: Surface.Kind? = nil, _ effects: inout ApplyEffects) {
        let keys = self.users[user]?.extras.surfaces.keys.filter { $0.kind != kept } ?? []
        for key in keys.sorted(by: { ($0.kind.rawValue, $0.slot) < ($1.kind.rawValue, $1.slot) }) {
            self.dropSurface(key, of: user, &effects)
        }
    }

    mutating func surfaceExpired(_ row: [UInt8], _ effects: inout ApplyEffects) {
        guard let user: UserID = RecordKey.id(row), let key = Surface.Key(recordKey: row) else { return }
        self.dropSurface(key, of: user, &effects)
    }

    /// - Returns: false for a key that does not fit, or whose user is missing.
    mutating func restoreSurface(_ row: [UInt8], _ value: [UInt8]) throws(WireError) -> Bool {
        guard let user: UserID = RecordKey.id(row), let key = Surface.Key(recordKey: row),
            let index = self.users.index(forKey: user)
        else { return false }
        let mark = try SurfaceMark(encoded: value)
        self.users.values[index].extras.surfaces[key] = mark
        self.timers.insert(.surfaceEnd, row, due: mark.expiresAt)
        return true
    }
}

extension Surface.Key {
    /// `user · slot u64 · kind`
    func recordKey(of user: UserID) -> [UInt8] { ItemKey.of(user, self.slot) + self.kind.tagBytes }

    init?(recordKey key: [UInt8]) {
        guard key.count > 24, let kind = try? Surface.Kind(encoded: key, in: 24..<key.count) else { return nil }
        self.init(kind, key[16..<24].reduce(0) { $0 << 8 | UInt64($1) })
    }
}
