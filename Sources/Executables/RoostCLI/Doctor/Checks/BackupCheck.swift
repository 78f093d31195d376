import BackupArchive
import BackupWriter
import ChatService
import ClientProtocol
import ClusterModel
import JSON
import Membership
import RoostNode

/// Whether the archive can be written, holds a restore point for the key, and has no fault that its writer has noted.
struct BackupCheck: DoctorCheck {
    let name = "backup"
    let about = """
        Fails if the archive is not writable, has another key, is lost or is used by another copy of the cluster, or \
        if its last point is damaged or partial. Warns if this node makes no backups, has no restore point yet, or \
        if points are damaged or dated in the future.
        """

    func run(_ subject: DoctorSubject) async throws -> [Finding] {
        guard let archive = subject.settings.backup.settings?.archive else {
            let advice = "Set --backup-to, unless another node has it. See docs/admin/backup.md."
            return [.warning("This node makes no backups.", advice: advice)]
        }
        do {
            return try await self.check(archive, subject)
        } catch let error as ArchiveError {
            return [.failure(error.description, advice: Self.see("The backup fails"))]
        }
    }

    private func check(_ archive: Archive, _ subject: DoctorSubject) async throws -> [Finding] {
        let place = archive.store.description
        // `DataCheck` reports a data directory that cannot be read.
        let noted = try? await ArchivePlace.load(dataDirectory: subject.settings.dataDirectory)
        let isKnown = noted?.location == place
        if isKnown, noted?.hasOtherWriter == true {
            let message =
                "This node has stopped its backup: another copy of the cluster has written to \(place), "
                + "or this cluster has lost writes that are archived there."
            return [.failure(message, advice: Self.see("Another copy of the cluster uses the archive"))]
        }
        let lost = Finding.failure(
            "\(place) no longer holds this cluster's archive.", advice: Self.see("The archive is lost"))
        let noPoint = Finding.warning(
            "\(place) holds no restore point of this cluster yet.",
            advice: "If the node has been running, 'roost ctl backup status' says why.")
        if let folder = subject.settings.backup.folder {
            let directory = NearestDirectory(to: folder)
            if isKnown, !directory.isExact { return [lost] }
            if let reason = directory.whyNotWritable {
                return [.failure(reason, advice: Finding.adviceToOwn(directory: folder))]
            }
            guard directory.isExact else { return [noPoint] }
        }
        try await archive.store.probe()
        try await archive.checkKey(ofClustersBesides: subject.identity?.cluster)
        guard let id = subject.identity?.cluster else { return [noPoint] }
        let cluster: ClusterArchive
        do {
            cluster = try await archive.cluster(id)
        } catch ArchiveError.unknownCluster {
            let isMarked = try await ClusterArchive(id, in: archive).isMarked()
            return isKnown && !isMarked ? [lost] : [noPoint]
        }
        try await cluster.checkKey()
        let point = try await cluster.point()
        let faults = try await self.faults(of: point, in: cluster)
        return faults.isEmpty
            ? [.ok("\(place) is writable. Its last restore point is from \(CalendarTime(point.time).text).")] : faults
    }

    private func faults(of point: RestorePoint, in cluster: ClusterArchive) async throws -> [Finding] {
        _ = try await point.shards.concurrentMap { try await cluster.requireObjects(of: $0.chain) }
        var faults: [Finding] = []
        let health = try await cluster.health(lastPoint: point)
        if let time = health.lostPoint {
            let message = "The archive was found empty, without the points up to \(CalendarTime(time).text)."
            faults.append(.failure(message, advice: Self.see("The archive is lost")))
        }
        if point.isPartial {
            let shards: String = point.stopped.map(\.shard).listed
            let message: String = "The last restore point is partial: the backup could not copy \(shards)."
            faults.append(.failure(message, advice: Self.see("The backup cannot copy a shard")))
        }
        if let object = health.damaged.first {
            let message = "The last restore point needs repair: \(object) is damaged or missing."
            faults.append(.failure(message, advice: Self.see("The archive is damaged")))
        }
        if let object = health.damagedEarlier.first {
            let message = "Some earlier points cannot be restored completely: \(object) is damaged or missing."
            faults.append(.warning(message, advice: Self.see("The archive is damaged")))
        }
        if health.futurePoints > 0, let time = health.latestTime {
            let message = "Restore points are dated in the future, up to \(CalendarTime(time).text)."
            faults.append(.warning(message, advice: Self.see("Restore points are dated in the future")))
        }
        return faults
    }

    private static func see(_ section: String) -> String { "See \"\(section)\" in the runbook." }
}
