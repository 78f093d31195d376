import ClusterModel

/// Rereads every object of a cluster, and looks for those that are missing. The writer's notes hold its position.
///
/// Steps must not run during an expiry, whose removals would look like damage.
package struct ArchiveScrub: Sendable {
    private enum Work: Sendable {
        case folder(String, after: String?)
        case object(String)
        /// Checks that the point has all objects of this shard.
        case needs(ShardPoint, point: String)
        /// The marker, the claim and the last point, whose absence no listing shows.
        case check
    }

    private let writer: ArchiveWriter
    private var cluster: ClusterArchive { self.writer.cluster }
    /// The next is last.
    private var work: [Work] = []
    /// How far each chain was checked in this pass, by the name of its base.
    private var checked: [String: LogIndex] = [:]
    private var failures = 0

    /// An object that fails so often while others can be read is damaged, for example by a bad sector.
    private static let failuresMax = 3

    package init(_ writer: ArchiveWriter) { self.writer = writer }

    /// How long a writer that starts waits for its first step. A small archive is read at once.
    package func firstPause() async -> Duration {
        let (notes, now) = (await self.writer.notes, self.cluster.now())
        guard notes.pass == nil, let last = notes.lastPass, last.time <= now, last.duration > .seconds(60) else {
            return .zero
        }
        return max(self.rest(after: last) - .milliseconds(now.milliseconds - last.time.milliseconds), .zero)
    }

    /// Reads one object or listing. After an error, the next call tries again.
    ///
    /// - Returns: how long to wait before the next step, and whether a pass has ended.
    package mutating func step() async throws -> (pause: Duration, isEnd: Bool) {
        if self.work.isEmpty { await self.begin() }
        let before = await self.writer.notes.pass?.duration ?? .zero
        if let next = self.work.popLast() {
            do {
                try await self.perform(next)
                self.failures = 0
            } catch {
                self.work.append(next)
                try await self.skip(after: error)
            }
        }
        if self.work.isEmpty { return (self.rest(after: await self.writer.endPass()), true) }
        // A large archive is read without pauses in the end, so that a pass does not outlast its points.
        let spent = await self.writer.notes.pass?.duration ?? .zero
        return (spent < self.writer.keep / 2 ? spent - before : .zero, false)
    }

    private func rest(after pass: ScrubPass) -> Duration {
        min(max(pass.duration * 200, .seconds(3_600)), self.writer.keep / 2)
    }

    private mutating func begin() async {
        let (names, cursor) = (self.cluster.names, await self.writer.beginPass())
        let shards = await self.writer.lastPoint?.shards.map(\.shard) ?? []
        // Lists come before the points, whose check reads them.
        let folders =
            shards.flatMap { [names.chunkLists($0), names.bases($0), names.segments($0)] } + [names.points]
            + shards.map(names.chunks)
        let first = folders.firstIndex { cursor.hasPrefix($0) } ?? 0
        self.work = folders[first...].reversed().map { .folder($0, after: cursor.hasPrefix($0) ? cursor : nil) }
        self.work.insert(.check, at: 0)
        self.checked = [:]
    }

    private mutating func perform(_ work: Work) async throws {
        switch work {
        case .folder(let folder, let after):
            let names = try await self.cluster.store.names(folder, after: after)
            self.work += names.reversed().filter { ObjectRole($0) != nil }.map(Work.object)
        case .object(let name): try await self.read(name)
        case .needs(let shard, let point): try await self.checkNeeds(of: shard, point: point)
        case .check: try await self.writer.check()
        }
    }

    private mutating func read(_ name: String) async throws {
        let envelope = self.cluster.envelope
        var size = 0
        do {
            // It may have expired since the listing. `checkNeeds` finds what is missed.
            guard let object = try await self.cluster.store.get(name) else { return }
            size = object.count
            let content = try await ArchiveThreads.run { try envelope.open(object, as: name) }
            if case .point? = ObjectRole(name) {
                for shard in try ClusterArchive.decode(RestorePoint.self, content, of: name).shards {
                    let base = self.cluster.names.base(shard.chain)
                    guard self.checked[base].map({ $0 < shard.chain.lastIndex }) ?? true else { continue }
                    self.checked[base] = shard.chain.lastIndex
                    self.work.append(.needs(shard, point: name))
                }
            }
        } catch let error as ArchiveError {
            if case .unavailable = error { throw error }
            try await self.writer.noteDamage(error, of: name)
        }
        await self.writer.noteRead(name, bytes: size)
    }

    private func checkNeeds(of shard: ShardPoint, point: String) async throws {
        var faults: [(error: ArchiveError, object: String)] = []
        do {
            try await self.cluster.requireObjects(of: shard.chain)
        } catch let error as ArchiveError {
            guard let object = error.damagedObject else { throw error }
            faults.append((error, object))
        }
        let archiver = await self.writer.shard(shard.shard)
        for name in try await unlessDamaged({ try await archiver.missingChunks(of: shard) }) ?? [] {
            faults.append((.missing(object: name), name))
        }
        guard !faults.isEmpty, try await self.cluster.store.get(point) != nil else { return }
        for (error, object) in faults { try await self.writer.noteDamage(error, of: object) }
    }

    /// Throws the error, unless the next piece of work has failed for good and was dropped.
    private mutating func skip(after error: any Error) async throws {
        guard case ArchiveError.unavailable(let reason) = error else { throw error }
        _ = try await self.cluster.bytes(at: self.cluster.names.marker)
        self.failures += 1
        guard self.failures >= Self.failuresMax else { throw error }
        switch self.work.last {
        case .object(let name)?: try await self.writer.noteDamage(.damaged(object: name, reason: reason), of: name)
        // The object that it cannot read is reported in its own turn.
        case .needs?: break
        case .folder?, .check?, nil: throw error
        }
        self.work.removeLast()
        self.failures = 0
    }
}

extension ArchiveWriter {
    /// - Returns: the last object that was read, if a pass was interrupted.
    fileprivate func beginPass() -> String {
        self.notes.pass = self.notes.pass ?? ScrubPass(time: self.cluster.now())
        return self.notes.cursor
    }

    fileprivate func noteRead(_ name: String, bytes: Int) {
        self.notes.cursor = name
        self.notes.pass?.objects += 1
        self.notes.pass?.bytes += UInt64(bytes)
    }

    fileprivate func endPass() -> ScrubPass {
        var pass = self.notes.pass ?? ScrubPass(time: .zero)
        pass.time = self.cluster.now()
        (self.notes.lastPass, self.notes.pass, self.notes.cursor) = (pass, nil, "")
        self.notes.damage = self.notes.damage.filter(\.value.isSeen).mapValues {
            WriterNotes.Damage(isSeen: false, isPassed: $0.isPassed)
        }
        return pass
    }
}
