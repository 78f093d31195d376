import BackupArchive
import Foundation
import RoostNode

/// The bucket of uploaded files.
struct BucketCheck: DoctorCheck {
    let name = "bucket"
    let about = "Fails if there are no credentials for the S3 bucket, or if listing, writing or deleting fails."

    func run(_ subject: DoctorSubject) async throws -> [Finding] {
        guard let bucket = subject.settings.bucket else { return [] }
        do {
            try await ArchiveLocation.bucket(bucket.address, bucket.credentials).store.probe()
        } catch let error as ArchiveError {
            return [.failure(error.description, advice: "Check the --s3-* options and the bucket's permissions.")]
        }
        return [.ok("\(bucket.address) allows listing, writing and deleting.")]
    }
}

extension ArchiveStore {
    /// Lists, writes and deletes a small object whose name a node never uses.
    func probe() async throws {
        let name = "doctor-\(UUID().uuidString.lowercased())"
        _ = try await self.list(name, after: nil)
        try await self.put(Array("Written by 'roost doctor'. Safe to delete.\n".utf8), at: name)
        try await self.remove(name)
    }
}
