import ClusterModel
import Semaphores

/// One process's right to change a cluster's part of an archive. The lease cannot give it: a copy of the cluster has a
/// lease too.
///
/// Claims are numbered, and a conditional write decides who gets each number. The holder takes the next number before each
/// change. A newcomer takes it to ask whether the holder still runs, and becomes the holder if no answer comes.
package actor ArchiveClaim {
    private enum Kind: UInt16, Hashable, ByteCoded {
        case held = 1
        case asked = 2
        case released = 3
        static var wireName: StaticStringName { "kind of claim" }
    }

    private struct Record: Hashable, Sendable, Wire {
        let kind: Kind
        /// New for each number, because a snapshot of a running machine shares all that was chosen before.
        let token: UInt64

        init(_ kind: Kind) { (self.kind, self.token) = (kind, .random(in: 0 ... .max)) }
        func encode(into writer: inout ByteWriter) {
            writer.write(self.kind)
            writer.write(self.token)
        }
        init(from reader: inout ByteReader) throws(WireError) {
            self.kind = try reader.read()
            self.token = try reader.read()
        }
    }

    private enum Slot: Hashable {
        case empty
        case damaged
        case record(Record)

        var kind: Kind? { if case .record(let record) = self { record.kind } else { nil } }
    }

    /// How often a holder must call `isContested`.
    package static let pollInterval = Duration.seconds(2)

    private let cluster: ClusterArchive
    private let serial = AsyncSemaphore(limit: 1)
    private var number: UInt64 = 0
    /// nil unless this process holds `number`.
    private var record: Record?
    /// A write whose outcome is unknown. The next attempt must recognize it.
    private var attempt: Record?
    /// Whether all claims before `number` are known to be removed.
    private var isSwept = false

    /// Bounds the requests for each point in a store that refuses removals.
    private static let sweptMax: UInt64 = 16

    package init(_ cluster: ClusterArchive) { self.cluster = cluster }

    /// Makes this process the holder, or throws `otherWriter` if the present one answers.
    ///
    /// - Parameter timeout: how long to wait for a holder that has not released the archive.
    package func take(timeout: Duration = .seconds(10)) async throws {
        await self.serial.acquire()
        defer { self.serial.release() }
        var number = try await self.lastNumber()
        let last = number == 0 ? .empty : try await self.read(number)
        if number == self.number, let record, last == .record(record) { return }
        self.record = nil
        if number > 0, last.kind != .released {
            if last.kind != .asked {
                number += 1
                guard try await self.offer(Record(.asked), as: number).kind == .asked else { throw self.otherWriter }
            }
            let deadline = ContinuousClock.now + timeout
            while ContinuousClock.now < deadline {
                try await Task.sleep(for: min(timeout, .milliseconds(500)))
                guard try await self.lastNumber() == number else { throw self.otherWriter }
            }
        }
        let record = Record(.held)
        guard try await self.offer(record, as: number + 1) == .record(record) else { throw self.otherWriter }
        try await self.settle(record, as: number + 1)
    }

    /// Call it right before each point and each removal. It also answers a newcomer.
    package func renew() async throws { try await self.advance(to: .held) }

    /// Lets the next writer begin at once.
    package func release() async throws {
        try await self.advance(to: .released)
        self.record = nil
    }

    /// Throws `missing` if the archive was emptied, or if another process has held it since. Writes no new claim.
    package func check() async throws {
        await self.serial.acquire()
        defer { self.serial.release() }
        try await self.requireOwnRecord()
    }

    /// Whether another process has taken the next number. `renew` then answers it, or throws.
    package func isContested() async throws -> Bool {
        await self.serial.acquire()
        defer { self.serial.release() }
        guard self.record != nil else { return false }
        return try await self.read(self.number + 1) != .empty
    }

    private func advance(to kind: Kind) async throws {
        await self.serial.acquire()
        defer { self.serial.release() }
        try await self.requireOwnRecord()
        let record = self.attempt.flatMap { $0.kind == kind ? $0 : nil } ?? Record(kind)
        self.attempt = record
        var number = self.number + 1
        var found = try await self.offer(record, as: number)
        if found == .damaged || found.kind == .asked {
            number += 1
            found = try await self.offer(record, as: number)
        }
        guard found == .record(record) else { throw self.otherWriter }
        guard try await self.isStillLast(before: number) else { return try await self.settle(record, as: number) }
        let older = (self.number..<number).map(self.cluster.names.claim)
        (self.number, self.record, self.attempt, self.isSwept) = (number, record, nil, false)
        self.isSwept = try await self.remove(older)
    }

    /// Whether nobody has passed this process, without a listing. In a versioned bucket, a listing walks over the delete
    /// marker of every earlier claim. A successor removes this process's claim before it goes on to further numbers.
    private func isStillLast(before number: UInt64) async throws -> Bool {
        guard self.isSwept, let record = self.record, try await self.read(number + 1) == .empty else { return false }
        return try await self.read(self.number) == .record(record)
    }

    private func requireOwnRecord() async throws {
        guard let record else { throw self.otherWriter }
        let name = self.cluster.names.claim(self.number)
        switch try await self.read(self.number) {
        case .empty: throw ArchiveError.missing(object: name)
        case .damaged: try await self.cluster.put(record, at: name)
        case .record(let found): guard found == record else { throw self.otherWriter }
        }
    }

    /// Old numbers are removed, so a process that was paused can win one that others have long passed.
    private func settle(_ record: Record, as number: UInt64) async throws {
        self.isSwept = false
        let oldest = number - min(number, Self.sweptMax)
        let isOld: @Sendable (String) -> Bool = { name in ObjectNames.claimNumber(name).map { $0 < oldest } ?? false }
        let names = try await self.cluster.store.names(self.cluster.names.claims, until: isOld)
        let last = names.compactMap(ObjectNames.claimNumber).max() ?? 0
        if last > number {
            guard last == number + 1, try await self.read(last).kind == .asked else { throw self.otherWriter }
        }
        (self.number, self.record, self.attempt) = (number, record, nil)
        let older = names.filter { ObjectNames.claimNumber($0.prefix { $0 != "." }).map { $0 < number } ?? false }
        let isRemoved = try await self.remove(older)
        self.isSwept = isRemoved && !names.contains(where: isOld)
    }

    /// A store that refuses removals must still get points. Expiry reports that fault.
    ///
    /// - Returns: whether the claims are gone.
    private func remove(_ names: [String]) async throws -> Bool {
        do {
            try await self.cluster.store.remove(all: names)
            return true
        } catch ArchiveError.unavailable {
            return false
        }
    }

    /// - Returns: what the number holds afterwards.
    private func offer(_ record: Record, as number: UInt64) async throws -> Slot {
        // Reading first helps with a store that ignores the condition.
        let found = try await self.read(number)
        guard found == .empty else { return found }
        let name = self.cluster.names.claim(number)
        let object = try self.cluster.envelope.seal(record.encoded, as: name, compressing: false)
        try await self.cluster.store.putIfAbsent(object, at: name)
        return try await self.read(number)
    }

    private func read(_ number: UInt64) async throws -> Slot {
        do {
            return .record(try await self.cluster.value(at: self.cluster.names.claim(number)))
        } catch ArchiveError.missing {
            return .empty
        } catch ArchiveError.damaged {
            return .damaged
        }
    }

    /// 0 if there is no claim.
    private func lastNumber() async throws -> UInt64 {
        let names = try await self.cluster.store.names(self.cluster.names.claims) { ObjectNames.claimNumber($0) != nil }
        return names.compactMap(ObjectNames.claimNumber).max() ?? 0
    }

    private var otherWriter: ArchiveError { .otherWriter(location: self.cluster.store.description) }
}
