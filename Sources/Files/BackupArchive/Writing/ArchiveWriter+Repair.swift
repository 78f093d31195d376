import ClusterModel

/// What the next point must copy again.
package struct Repairs: Sendable {
    package fileprivate(set) var bases: Set<ShardID> = []
    /// The shards whose files must all be passed to `keepChunks` again.
    package fileprivate(set) var files: Set<ShardID> = []
    fileprivate var objects: [String] = []

    package var isEmpty: Bool { self.objects.isEmpty }

    /// Those that a point can do while these shards are stopped.
    package func excluding(_ stopped: Set<ShardID>) -> Repairs {
        var repairs: Repairs = self
        repairs.bases.subtract(stopped)
        repairs.files.subtract(stopped)
        repairs.objects.removeAll { name in
            switch ObjectRole(name) {
            case .chainPart(let shard, _)?, .chunk(let shard, _)?: stopped.contains(shard)
            case .point?, .chunkList?, nil: false
            }
        }
        return repairs
    }
}

extension ArchiveWriter {
    package func health() async -> ArchiveHealth {
        let chains = await self.chainsInUse()
        var health = ArchiveHealth(self.notes, points: self.points, chains: chains, now: self.cluster.now())
        if let since = (self.notes.lastPass ?? self.notes.pass)?.time {
            let limit = max(self.keep * 2, .seconds(3_600))
            health.isScrubOverdue = since.advanced(byMilliseconds: limit.wholeMilliseconds) < self.cluster.now()
        }
        return health
    }

    /// Do them, commit a point, and then call `finish`.
    package func repairs() async -> Repairs {
        var repairs = Repairs()
        guard !self.notes.damage.isEmpty else { return repairs }
        let chains = await self.chainsInUse()
        for (name, damage) in self.notes.damage where damage.isUrgent(name, chains: chains) {
            repairs.objects.append(name)
            switch ObjectRole(name) {
            case .chainPart(let shard, let id)?:
                if await self.shard(shard).chain?.id == id { repairs.bases.insert(shard) }
            case .chunk(let shard, _)?: repairs.files.insert(shard)
            case .point?, .chunkList?, nil: break
            }
        }
        return repairs
    }

    package func finish(_ repairs: Repairs) async throws {
        for name in repairs.objects {
            self.notes.damage[name]?.isPassed = true
            if case .chainPart? = ObjectRole(name) { self.noteRepair(of: name) }
        }
        // Also chunks that the cluster had lost at first, or that were uploaded again as a new file.
        for name in self.notes.damage.keys {
            guard case .chunk(let shard, let id)? = ObjectRole(name), await self.shard(shard).trusts(id) else {
                continue
            }
            self.notes.damage[name] = nil
            self.noteRepair(of: name)
        }
        if !repairs.isEmpty { try await self.saveNotes() }
    }

    /// Writes the object again if that needs nothing from the cluster. Otherwise it is left for `repairs`.
    func noteDamage(_ error: ArchiveError, of name: String) async throws {
        if self.notes.damage[name] == nil { self.report(.damaged(error)) }
        switch ObjectRole(name) {
        case .point(let point)? where point == self.lastPoint?.name:
            guard let last = self.lastPoint else { return }
            try await self.cluster.put(last, at: name)
        case .chunkList(let shard, let id)?:
            try await self.cluster.replaceChunkList(name, of: id, shard: shard)
        case .point?, .chainPart?, .chunk?, nil:
            await self.distrustIfChunk(name)
            self.notes.damage[name, default: WriterNotes.Damage()].isSeen = true
            return
        }
        self.noteRepair(of: name)
    }

    func distrustIfChunk(_ name: String) async {
        if case .chunk(let shard, let id)? = ObjectRole(name) { await self.shard(shard).distrust(id) }
    }

    private func noteRepair(of name: String) {
        self.notes.repairedCount += 1
        self.report(.repaired(object: name))
    }

    /// Those of the last point, and those that the next one will have.
    private func chainsInUse() async -> [Chain] {
        guard !self.notes.damage.isEmpty else { return [] }
        var chains = self.lastPoint?.shards.map(\.chain) ?? []
        for archiver in self.shards.values { if let chain = await archiver.chain { chains.append(chain) } }
        return chains
    }
}
