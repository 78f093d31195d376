import ClusterModel
import Crypto
import Foundation
import JSON
import Synchronization

@testable import FileStore
@testable import ObjectProtocol

/// An object store in memory, with what can go wrong in one.
final class MemoryService: ObjectTransport {
    struct State {
        var objects: [String: (bytes: [UInt8], modifiedAt: Timestamp)] = [:]
        /// What every request is answered with instead.
        var fault: ObjectReply?
        /// Whether it keeps other bytes than it is given.
        var garbles = false
        var counts: [String: Int] = [:]
    }
    let state = Mutex(State())

    static let cluster = ClusterID(high: 0, low: 7)

    /// - Parameter isLeft: whether the cluster moves its files from here to the disks.
    func bucket(isLeft: Bool = false) throws -> ChunkBucket {
        var settings = BucketClientSettings()
        settings.callTimeout = .milliseconds(50)
        settings.firstPause = .milliseconds(10)
        let address = BucketAddress("s3://files/roost", endpoint: "http://store.test:9000", region: "here")
        let client = BucketClient(
            address: try address.orThrow(), credentials: BucketCredentials(accessKey: "key", secret: "secret"),
            transport: self, settings: settings, now: { FileCluster.now })
        return ChunkBucket(client: client, cluster: Self.cluster, isLeft: isLeft, logger: FileCluster.logger)
    }

    var keys: [String] { self.state.withLock { $0.objects.keys.sorted() } }

    func send(
        _ request: ObjectRequest, bytesMax: Int, timeout: Duration
    ) async throws(BucketFailure) -> ObjectReply {
        let target = request.url.dropFirst("http://store.test:9000/files/".count)
        let parts = target.split(separator: "?", omittingEmptySubsequences: false)
        return self.state.withLock { state in
            state.counts[request.method, default: 0] += 1
            if let fault = state.fault { return fault }
            let key = String(parts[0])
            switch request.method {
            case "GET" where parts.count == 2: return Self.list(state, String(parts[1]))
            case "PUT":
                state.objects[key] = (state.garbles ? request.body.reversed() : request.body, FileCluster.now)
                return ObjectReply(
                    status: 200, headers: ["etag": "\"\(Hexadecimal.text(Insecure.MD5.hash(data: request.body)))\""])
            case "DELETE":
                state.objects[key] = nil
                return ObjectReply(status: 204)
            default:
                guard let object = state.objects[key] else {
                    return ObjectReply(status: 404, body: Array("<Error><Code>NoSuchKey</Code></Error>".utf8))
                }
                return ObjectReply(status: 200, body: object.bytes)
            }
        }
    }

    /// Pages of two.
    private static func list(_ state: State, _ query: String) -> ObjectReply {
        var parameters: [String: String] = [:]
        for parameter in query.split(separator: "&") {
            let halves = parameter.split(separator: "=", omittingEmptySubsequences: false)
            parameters[String(halves[0])] = PercentCode.decode(halves[1])
        }
        let after = parameters["continuation-token"] ?? ""
        let keys = state.objects.keys.filter { $0.hasPrefix(parameters["prefix"] ?? "") && $0 > after }.sorted()
        let page = keys.prefix(2).map { key in
            let object = state.objects[key]
            return "<Contents><Key>\(key)</Key><LastModified>\(CalendarTime(object?.modifiedAt ?? .zero).text)"
                + "</LastModified><Size>\(object?.bytes.count ?? 0)</Size></Contents>"
        }
        let next = keys.count > 2 ? "<NextContinuationToken>\(keys[1])</NextContinuationToken>" : ""
        let document =
            "<ListBucketResult><IsTruncated>\(keys.count > 2)</IsTruncated>\(next)\(page.joined())</ListBucketResult>"
        return ObjectReply(status: 200, body: Array(document.utf8))
    }
}

private struct NoAddress: Error {}

extension Optional {
    fileprivate func orThrow() throws -> Wrapped {
        guard let self else { throw NoAddress() }
        return self
    }
}
