import NIOCore
import NIOHTTP1

/// Swift's runtime can crash when two threads are the first to use a generic class, as after a restart with waiting
/// clients. Release builds correct the runtime itself with scripts/runtime-patch.c. Other builds cannot.
package enum DecoderTypes {
    /// Call it before the first connection.
    package static func load() {
        withExtendedLifetime(ByteToMessageHandler(HTTPRequestDecoder())) {}
        withExtendedLifetime(ByteToMessageHandler(HTTPResponseDecoder())) {}
    }
}
