import NIOCore

#if canImport(Glibc)
    import Glibc
#elseif canImport(Musl)
    import Musl
#else
    import Darwin
#endif

/// The descriptor of a TCP connection without TLS, used past NIO's pipeline. Valid on its event loop until the channel closes.
///
/// A call that fails moves no bytes. NIO meets the same error, or the end of input, with its own next call and reports it.
struct PlainTransport {
    let descriptor: CInt

    #if canImport(Darwin)
        private static let flags = CInt(MSG_DONTWAIT)
    #else
        private static let flags = CInt(MSG_DONTWAIT) | CInt(MSG_NOSIGNAL)
    #endif

    /// Leaves in `buffer` what the kernel does not take.
    func write(_ buffer: inout ByteBuffer) {
        buffer.readWithUnsafeReadableBytes { max(0, send(self.descriptor, $0.baseAddress, $0.count, Self.flags)) }
    }

    /// Appends what has arrived, as far as `buffer` has room.
    func read(into buffer: inout ByteBuffer) {
        buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: 1) {
            max(0, recv(self.descriptor, $0.baseAddress, $0.count, CInt(MSG_DONTWAIT)))
        }
    }
}
