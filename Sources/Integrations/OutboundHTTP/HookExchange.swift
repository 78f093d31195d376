import NIOCore
import NIOHTTP1

/// One request and the promise of its answer, as `HookConnectionHandler` takes it.
struct HookExchange: Sendable {
    let head: HTTPRequestHead
    let body: ByteBuffer
    let deadline: NIODeadline
    let answer: EventLoopPromise<HookAnswer>
    /// So much of the answer's body is kept.
    let answerBytesMax: Int
}

struct HookAnswer: Sendable {
    let status: UInt16
    let retryAfter: String?
    let location: String?
    let contentType: String?
    let contentEncoding: String?
    /// Its first bytes.
    var body: [UInt8] = []
    /// False if the connection ended before the body did.
    var isComplete = false
    /// Whether the connection is good for another exchange.
    var isConnectionFree = false
}
