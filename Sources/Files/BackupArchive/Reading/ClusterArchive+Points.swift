import ClusterModel
import Foundation
import Synchronization

extension ClusterArchive {
    /// The last point at or before `time`. It may be partial.
    ///
    /// - Parameter time: nil for the point that was written last.
    package func point(at time: Timestamp? = nil) async throws -> RestorePoint {
        let timeline: Timeline
        if let time, let recent = self.recent.value.withLock({ $0 }), recent.times.contains(time) {
            timeline = recent
        } else {
            timeline = try await self.timeline()
        }
        guard let index = timeline.times.lastIndex(where: { $0 <= time ?? $0 }) else {
            guard let time, let first = timeline.times.first else {
                throw ArchiveError.noBackup(location: self.store.description)
            }
            throw ArchiveError.beforeFirstPoint(time, first: first)
        }
        return try await self.point(timeline.names[index]).dated(timeline.times[index])
    }

    /// The times of all points, oldest first. Reads only names, so it works with damaged points and a wrong key.
    package func pointTimes() async throws -> [Timestamp] { try await self.timeline().times }

    /// As `pointTimes`, without the partial points.
    package func wholePointTimes() async throws -> [Timestamp] {
        let timeline: Timeline = try await self.timeline()
        return timeline.names.indices.filter { !timeline.names[$0].isPartial }.map { timeline.times[$0] }
    }

    /// Oldest first. A daily or monthly point is a range of its own, if the writer's notes can be read.
    package func ranges() async throws -> [PointRange] {
        let timeline = try await self.timeline()
        var notes = WriterNotes()
        do {
            notes = try await self.value(at: self.names.notes)
        } catch let error as ArchiveError {
            // The names alone must do with a wrong key, or without notes.
            if case .unavailable = error { throw error }
        }
        var ranges: [PointRange] = []
        var start: Timestamp?
        for (name, time) in zip(timeline.names, timeline.times) {
            let open = name.rangeStart == start ? ranges.popLast() : nil
            let count: Int = (open?.count ?? 0) + 1
            ranges.append(PointRange(from: open?.from ?? time, to: time, count: count, isPartial: name.isPartial))
            start = notes.isThinned(name) ? nil : name.rangeStart
        }
        return ranges
    }

    /// Throws `wrongKey` if the cluster was archived with another key.
    package func checkKey() async throws {
        do {
            _ = try await self.bytes(at: self.names.marker)
        } catch let error as ArchiveError where error.isDamage {
            _ = try await self.point()
        }
    }

    /// The wall clock. It shows which points are dated in the future.
    func now() -> Timestamp { Timestamp(milliseconds: Int64(Date().timeIntervalSince1970 * 1_000)) }

    func hasPoints() async throws -> Bool { try await self.latestDatedPoint() != nil }

    func point(_ name: PointName) async throws -> RestorePoint { try await self.value(at: self.names.point(name)) }

    /// Takes one listing request. It is the last point, unless a clock has gone back.
    func latestDatedPoint() async throws -> PointName? {
        try await self.store.names(self.names.points) { PointName($0) != nil }.last.flatMap { PointName($0) }
    }

    func timeline() async throws -> Timeline {
        let timeline = Timeline(try await self.pointNames(), now: self.now())
        self.recent.value.withLock { $0 = timeline }
        return timeline
    }

    /// In the order of writing.
    func pointNames() async throws -> [PointName] {
        try await self.store.names(self.names.points).compactMap { PointName($0) }.sorted()
    }
}
